CREATE TABLE entries (entry text);
