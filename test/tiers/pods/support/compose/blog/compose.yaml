services:
  wordpress:
    image: wordpress:6.1
    restart: always
    ports: ["8080:80"]
    environment:
      WORDPRESS_DB_HOST: db
      WORDPRESS_DB_NAME: wordpress
      WORDPRESS_DB_USER: writer
      WORDPRESS_DB_PASSWORD: ${PASSWORD}
    volumes: ["html:/var/www/html"]
  db:
    image: mariadb:11.8
    restart: always
    environment:
      MARIADB_DATABASE: wordpress
      MARIADB_USER: writer
      MARIADB_PASSWORD: ${PASSWORD}
      MARIADB_RANDOM_ROOT_PASSWORD: "1"
    volumes: ["db:/var/lib/mysql"]
volumes:
  html:
  db:
