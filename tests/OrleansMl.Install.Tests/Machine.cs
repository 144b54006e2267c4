namespace OrleansMl.Install.Tests;

/// <summary>
/// A systemd-nspawn container with its own root file system, processes and loopback network. The packages are in <c>/packages</c>; the user is
/// <c>anna</c>.
/// </summary>
public sealed class Machine(string root, string packages) : IDisposable
{
    // The system's own records of removed packages.
    private static readonly string[] Memory =
    [
        "var/log",
        "var/lib/dpkg",
        "var/lib/apt",
        "var/cache",
        "var/lib/systemd",
        "run",
        "tmp",
    ];

    /// <summary>Installs packages of Debian's; there is no network, so they come from the image.</summary>
    public Task InstallAsync(params string[] names) =>
        CheckAsync(
            "root",
            $"apt-get install -y -qq --no-install-recommends {string.Join(' ', names)}"
        );

    /// <summary>Runs commands as a user, in a shell that ends at the first failure.</summary>
    /// <param name="options">Further options of systemd-nspawn.</param>
    public Task<(int Code, string Text)> RunAsync(
        string user,
        string commands,
        params string[] options
    ) =>
        StartAsync([
            $"--user={user}",
            "--pipe",
            // Less work for the JIT compiler, as in scripts/test. A booted machine keeps the defaults.
            "--setenv=DOTNET_TieredPGO=0",
            "--setenv=DOTNET_EnableWriteXorExecute=0",
            .. options,
            "/bin/bash",
            "-c",
            $"set -eo pipefail\n{commands}",
        ]);

    /// <summary>Runs commands that must succeed.</summary>
    /// <returns>What they wrote.</returns>
    public async Task<string> CheckAsync(string user, string commands, params string[] options)
    {
        var (code, text) = await RunAsync(user, commands, options);
        Assert.True(code == 0, $"exit code {code}\n{commands}\n{text}");
        return text;
    }

    /// <summary>Boots the machine, runs commands as root once its services are up, and shuts it down.</summary>
    /// <returns>What the commands wrote; they must succeed.</returns>
    public async Task<string> BootAsync(string commands)
    {
        Write("root/given.sh", $"set -eo pipefail\n{commands}\n");
        Write(
            "etc/systemd/system/given.service",
            """
            [Service]
            Type=oneshot
            ExecStart=/bin/bash -c 'bash /root/given.sh >/root/given.out 2>&1; echo $? >/root/given.code'
            ExecStopPost=systemctl exit 0

            [Install]
            WantedBy=multi-user.target
            """
        );
        await CheckAsync("root", "systemctl --quiet enable given.service; rm -f /root/given.code");
        var (_, console) = await StartAsync(["--boot"]);
        var code = Path.Combine(root, "root/given.code");
        Assert.True(File.Exists(code), $"the machine did not boot\n{console}");
        var text = await File.ReadAllTextAsync(
            Path.Combine(root, "root/given.out"),
            TestContext.Current.CancellationToken
        );
        Assert.True(
            await File.ReadAllTextAsync(code, TestContext.Current.CancellationToken) == "0\n",
            $"{commands}\n{text}"
        );
        return text;
    }

    public void Write(string path, string text) =>
        File.WriteAllText(Path.Combine(root, path), text);

    /// <summary>Finds leftover files and folders named after the removed program.</summary>
    public async Task<IReadOnlyList<string>> FindRemainsAsync()
    {
        // Links are looked at, not followed: they lead out of the machine.
        var (_, found) = await Shell.RunAsync(
            "find",
            root,
            "-xdev",
            "(",
            "-iname",
            "*orleansml*",
            "-o",
            "-name",
            "oml",
            "-o",
            "-name",
            "oml-data",
            ")",
            "-printf",
            "%P\\n"
        );
        return
        [
            .. found
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Where(path =>
                    !Memory.Any(folder => path.StartsWith(folder, StringComparison.Ordinal))
                ),
        ];
    }

    /// <inheritdoc/>
    public void Dispose() => Directory.Delete(root, recursive: true);

    private Task<(int Code, string Text)> StartAsync(IEnumerable<string> options) =>
        Shell.RunAsync(
            "env",
            [
                // Keep /tmp read-only on a read-only root (https://systemd.io/ENVIRONMENT).
                "SYSTEMD_NSPAWN_TMPFS_TMP=0",
                "systemd-nspawn",
                "--quiet",
                "--register=no",
                "--keep-unit",
                "--private-network",
                "--hostname=debian",
                $"--directory={root}",
                $"--bind-ro={packages}:/packages",
                .. options,
            ]
        );
}
