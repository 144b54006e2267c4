namespace OrleansMl.Install.Tests;

/// <summary>Each way of installing that the manual describes, on a machine with nothing but Debian's base system: to a first prediction, and away again.</summary>
public sealed class InstallTests(Packages packages)
{
    [Fact]
    public async Task The_Debian_package_installs_a_service_that_keeps_its_configuration_and_leaves_nothing_when_purged()
    {
        using var machine = await StartAsync();
        machine.Write("etc/apt/apt.conf.d/yes", "APT::Get::Assume-Yes \"true\";\n");
        var (install, remove) = Read("## Debian and Ubuntu");

        var text = await machine.BootAsync(
            $"""
            sudo() (command "$@")
            cd /packages
            {install}
            stat -c 'configuration: %U %G %a' /etc/orleansml/silo.json
            sed -i 's/"silo-1"/"silo-of-anna"/' /etc/orleansml/silo.json
            apt-get remove orleansml-training
            apt-get install --reinstall ./orleansml_*.deb
            oml status
            oml train examples/parcels.yaml
            {remove}
            if getent passwd orleansml; then exit 1; fi
            """
        );

        AssertPredicted(text);
        Assert.Contains("configuration: root orleansml 640", text);
        Assert.Contains("silo-of-anna", text);
        Assert.Contains("No silo in the cluster can train", text);
        Assert.Empty(await machine.FindRemainsAsync());
    }

    [Fact]
    public async Task The_archive_runs_where_it_is_unpacked()
    {
        using var machine = await StartAsync();
        var (install, remove) = Read("## Any Linux");

        var text = await machine.CheckAsync(
            "anna",
            $"cd; ln -s /packages/*.tar.gz .\n{install}\n{remove}\nrm *.tar.gz"
        );

        AssertPredicted(text);
        Assert.Empty(await machine.FindRemainsAsync());
    }

    [Fact]
    public async Task The_dotnet_tool_includes_its_silo()
    {
        using var machine = await StartAsync();
        var (install, remove) = Read("## .NET tool");
        var dotnet = Path.GetDirectoryName(
            Path.GetFullPath(Path.Combine(typeof(object).Assembly.Location, "..", "..", ".."))
        );

        var text = await machine.CheckAsync(
            "anna",
            $"""
            export PATH="$PATH:/usr/share/dotnet:$HOME/.dotnet/tools" DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 DOTNET_NOLOGO=1
            cd; ln -s /packages/*.nupkg .
            {install}
            {remove}
            rm *.nupkg
            """,
            $"--bind-ro={dotnet}:/usr/share/dotnet"
        );

        AssertPredicted(text);
        Assert.Empty(await machine.FindRemainsAsync());
    }

    // A default Debian installation has systemd, which brings the libraries that the packages need.
    private async Task<Machine> StartAsync()
    {
        Packages.RequireMachines();
        var machine = await packages.StartMachineAsync();
        await machine.InstallAsync("systemd-sysv");
        await machine.CheckAsync("root", "useradd --create-home anna");
        return machine;
    }

    private static (string Install, string Remove) Read(string heading)
    {
        var blocks = InstallPage.Blocks(heading);
        Assert.Equal(2, blocks.Count);
        Assert.InRange(blocks[0].Count, 1, 5);
        return (string.Join('\n', blocks[0]), string.Join('\n', blocks[1]));
    }

    private static void AssertPredicted(string text)
    {
        Assert.Contains("succeeded", text);
        Assert.Matches(@"(?m)^0 +(true|false) +0\.\d+", text);
    }
}
