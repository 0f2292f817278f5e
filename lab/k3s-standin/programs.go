package main

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
)

// Set when linking: the name of this release, and the folders in which lab hosts find Kubernetes,
// containerd and CoreDNS.
var version, programs, runtimePrograms, dnsPrograms string

// kubernetesProgram prepares a program of Kubernetes; later arguments win.
func kubernetesProgram(name string, arguments []string) *exec.Cmd {
	// Nodes report k3s's release as their version.
	flags := []string{"--version=" + version}
	for _, argument := range arguments {
		flags = append(flags, "--"+strings.TrimPrefix(argument, "--"))
	}
	command := exec.Command(filepath.Join(programs, name), flags...)
	command.Stdout, command.Stderr = os.Stdout, os.Stderr
	return command
}

// unpackTools puts ipset where k3s unpacks its own, in data/<digest>/bin, and looks there first.
// Only what a host may override, such as iptables, is in bin/aux (k3s-root, scripts/package).
func unpackTools(p paths) error {
	folder := filepath.Join(p.data, "data", hashOf([]byte(version)), "bin")
	content, err := os.ReadFile("/sbin/ipset")
	if err != nil {
		return err
	}
	return errors.Join(writeFile(filepath.Join(folder, "ipset"), content, 0o755),
		os.Setenv("PATH", folder+":"+runtimePrograms+":"+os.Getenv("PATH")))
}

// supervise starts a program that lives and dies with this process, as the parts of k3s do.
func supervise(ctx context.Context, command *exec.Cmd) error {
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := command.Start(); err != nil {
		return err
	}
	go func() {
		if err := command.Wait(); ctx.Err() == nil {
			shutDown(filepath.Base(command.Path), err)
		}
	}()
	return nil
}

// checkFlags lets a program of Kubernetes parse its flags, and do nothing else.
func checkFlags(command *exec.Cmd) error {
	said, err := exec.Command(command.Path, append(command.Args[1:], "--help")...).CombinedOutput()
	if _, reason, found := strings.Cut(string(said), "Error: "); err != nil && found {
		reason, _, _ = strings.Cut(reason, "\n")
		return errors.New(reason)
	}
	return err
}

func runKubectl(arguments []string) error {
	if os.Getenv("KUBECONFIG") == "" && exists(defaultKubeconfig) {
		if err := os.Setenv("KUBECONFIG", defaultKubeconfig); err != nil {
			return err
		}
	}
	return syscall.Exec(filepath.Join(programs, "kubectl"),
		append([]string{"kubectl"}, arguments...), os.Environ())
}
