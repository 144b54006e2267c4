using OrleansMl.Install.Tests;

[assembly: AssemblyFixture(typeof(Packages))]

namespace OrleansMl.Install.Tests;

/// <summary>This tree's packages, made once, and the machines that they are installed on.</summary>
public sealed class Packages : IAsyncLifetime
{
    // The machines have no network, so their image holds the packages that they install.
    private const string Downloads = "systemd-sysv ca-certificates libgomp1 libicu72 libssl3";

    // Downloaded once per checkout. The image includes everything that tests install, since their machines have no network.
    private static readonly string Image = Path.Combine(
        SourceTree.Root,
        "artifacts",
        "install",
        $"bookworm-{Downloads.Replace(' ', '-')}.tar"
    );

    private readonly Lazy<Task> _image = new(CreateImageAsync);
    private readonly string _folder = Directory.CreateTempSubdirectory("oml-install-").FullName;

    // The output of an earlier scripts/package, which saves minutes when one test is repeated.
    private static readonly string? Existing = Environment.GetEnvironmentVariable(
        "OML_TEST_PACKAGES"
    );

    public string Folder => Existing ?? Path.Combine(_folder, "packages");

    /// <summary>A machine with Debian's smallest system and nothing else.</summary>
    public async Task<Machine> StartMachineAsync()
    {
        await _image.Value;
        var root = Directory.CreateDirectory(Path.Combine(_folder, Path.GetRandomFileName()));
        await Shell.CheckAsync("tar", "-xf", Image, "-C", root.FullName);
        return new Machine(root.FullName, Folder);
    }

    /// <inheritdoc/>
    public async ValueTask InitializeAsync()
    {
        if (Lacking() is not null)
            return;
        if (Existing is null)
            await Shell.CheckAsync(
                Path.Combine(SourceTree.Root, "scripts", "package"),
                "--no-build",
                "--fast",
                "--to",
                Folder
            );
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        Directory.Delete(_folder, recursive: true);
        return ValueTask.CompletedTask;
    }

    /// <summary>Skips the test where this machine can't start others.</summary>
    public static void RequireMachines() => Assert.SkipWhen(Lacking() is not null, Lacking() ?? "");

    private static async Task CreateImageAsync()
    {
        if (File.Exists(Image))
            return;
        Directory.CreateDirectory(Path.GetDirectoryName(Image)!);
        var started = Path.ChangeExtension(Image, ".new.tar");
        await Shell.CheckAsync(
            "mmdebstrap",
            "--mode=root",
            "--variant=minbase",
            "--skip=cleanup/apt",
            "--dpkgopt=force-unsafe-io",
            "--customize-hook=chroot \"$1\" apt-get clean",
            $"--customize-hook=chroot \"$1\" apt-get install -y --no-install-recommends --download-only {Downloads}",
            "bookworm",
            started
        );
        File.Move(started, Image);
    }

    private static string? Lacking()
    {
        if (!OperatingSystem.IsLinux() || Environment.UserName != "root")
            return "needs root, to start a machine with a root file system of its own";
        string[] programs = ["dpkg-deb", "mmdebstrap", "systemd-nspawn"];
        var path = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':');
        return
            programs.FirstOrDefault(program =>
                !path.Any(folder => File.Exists(Path.Combine(folder, program)))
            )
                is { } missing
            ? $"needs {missing}; scripts/test installs it"
            : null;
    }
}
