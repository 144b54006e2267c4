using OrleansMl.Code.Processes;
using OrleansMl.Code.Running;
using OrleansMl.Core.Code;

namespace OrleansMl.Code.Tests;

public sealed class DockerCommandsTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-docker-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(
        """echo '["name=seccomp,profile=builtin","name=rootless","name=cgroupns"]'""",
        true
    )]
    [InlineData("""echo '["name=apparmor","name=seccomp,profile=builtin"]'""", false)]
    [InlineData("exit 1", false)]
    public async Task Only_a_rootless_daemon_runs_code_as_its_root(string info, bool isRootless)
    {
        if (!OperatingSystem.IsLinux())
        {
            Assert.Skip("needs Linux");
            return;
        }

        var docker = Path.Combine(_folder.FullName, "docker");
        await File.WriteAllTextAsync(
            docker,
            $"#!/bin/sh\n{info}\n",
            TestContext.Current.CancellationToken
        );
        File.SetUnixFileMode(docker, UnixFileMode.UserRead | UnixFileMode.UserExecute);

        var found = await ContainerEngine.IsRootlessAsync(docker, TimeProvider.System);

        var (user, group) = ProcessTree.ReadOwnUser();
        Assert.Equal(isRootless, found);
        Assert.Equal(isRootless ? "0:0" : $"{user}:{group}", ValueOf(Worker(found, []), "--user"));
    }

    [Fact]
    public void A_worker_gets_no_swap_space_beyond_its_memory()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs Linux");

        var command = Worker(isRootless: false, []);

        Assert.Equal(
            ("1000", "1000"),
            (ValueOf(command, "--memory"), ValueOf(command, "--memory-swap"))
        );
    }

    [Theory]
    [InlineData("DOCKER_CONTEXT")]
    [InlineData("DOCKER_TLS")]
    [InlineData("DOCKER_TLS_VERIFY")]
    [InlineData("DOCKER_CERT_PATH")]
    public void The_client_gets_the_silos_settings_and_the_code_its_own(string variable)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs Linux");
        var earlier = Environment.GetEnvironmentVariable(variable);
        Environment.SetEnvironmentVariable(variable, "silo");
        try
        {
            var command = Worker(isRootless: false, new() { [variable] = "code" });

            Assert.Equal("silo", command.Variables[variable]);
            Assert.Equal($"{variable}=code", ValueOf(command, "--env"));
        }
        finally
        {
            Environment.SetEnvironmentVariable(variable, earlier);
        }
    }

    private static string ValueOf(ProcessCommand command, string option) =>
        command.Arguments.SkipWhile(argument => argument != option).ElementAt(1);

    private ProcessCommand Worker(bool isRootless, Dictionary<string, string> variables)
    {
        var environment = new CodeEnvironment
        {
            Name = "box",
            Launcher = CodeLauncher.Docker,
            LauncherPath = "docker",
            HasRootlessDaemon = isRootless,
            Image = "python",
            Mounts = [],
            Variables = variables,
        };
        var session = new CodeSession(environment, new CodeFolders(_folder.FullName), log: null!);
        return new ContainerCommands(session, gpus: [], memoryBytes: 1_000, maxThreads: 10).Worker(
            ["python3"],
            variables,
            networkHolder: null
        );
    }
}
