# expect: bramble:k3s.version: v1.36.4 is not a k3s version (such as v1.37.4+k3s1; take the tag of a release)
k3s: { version: v1.36.4 }
