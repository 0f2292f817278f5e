# expect: bramble:secrets.rotated.plexClaimToken: is never rotated (lives four minutes and is used once): remove it
secrets: { rotated: { plexClaimToken: "2026-11-21" } }
