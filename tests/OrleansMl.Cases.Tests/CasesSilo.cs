using System.Globalization;
using System.Text.Json;
using OrleansMl.Cases.Tests;
using OrleansMl.Cli;

[assembly: AssemblyFixture(typeof(CasesSilo))]

namespace OrleansMl.Cases.Tests;

/// <summary>A silo with every role, started as a user would, and the CLI. Shared by all cases, so each test uses its own dataset and model names.</summary>
public sealed class CasesSilo : IAsyncLifetime
{
    /// <summary>Names a running host whose silo is used instead: its URL and, after a space, its port for Orleans clients.</summary>
    public const string HostVariable = "OML_TEST_HOST";

    private readonly string[]? _host = Environment.GetEnvironmentVariable(HostVariable)?.Split(' ');
    private readonly string _folder = Directory.CreateTempSubdirectory("oml-cases-").FullName;

    public HttpClient Http { get; } = new() { Timeout = TimeSpan.FromMinutes(5) };

    /// <summary>More arguments for a silo that a test starts for itself.</summary>
    public IReadOnlyList<string> Settings { get; init; } = [];

    public Uri Address => Http.BaseAddress!;

    public int ProcessId { get; private set; }

    /// <summary>The gRPC endpoint.</summary>
    public Uri GrpcAddress { get; private set; } = null!;

    /// <summary>The port for Orleans clients.</summary>
    public int OrleansPort { get; private set; }

    /// <summary>Where a case's file lies: <c>File("data/codes.csv")</c> is Cases/data/codes.csv.</summary>
    public static string File(string name) => Path.Combine(AppContext.BaseDirectory, "Cases", name);

    /// <summary>A path for a file that a test writes; gone with the silo.</summary>
    public string Scratch(string name) =>
        Path.Combine(Directory.CreateDirectory(Path.Combine(_folder, "scratch")).FullName, name);

    /// <summary>Lists the files of the artifact store.</summary>
    public FileInfo[] ListStoredFiles() =>
        new DirectoryInfo(Path.Combine(_folder, "data", "artifacts", "objects")).GetFiles(
            "*",
            SearchOption.AllDirectories
        );

    /// <summary>Runs the command line as <c>oml ARGS</c> against the silo.</summary>
    public Task<OmlRun> Oml(params string[] args) => OmlAt(Http.BaseAddress?.ToString(), args);

    /// <summary>Runs the command line against another address.</summary>
    public static async Task<OmlRun> OmlAt(string? url, params string[] args)
    {
        using var output = new StringWriter { NewLine = "\n" };
        using var error = new StringWriter { NewLine = "\n" };
        var program = new OmlProgram(
            new CliEnvironment
            {
                Out = output,
                Error = error,
                In = Stream.Null,
                IsTerminal = false,
                Variable = name =>
                    name == "OML_URL" ? url : Environment.GetEnvironmentVariable(name),
            }
        );
        var code = await program.RunAsync(args, TestContext.Current.CancellationToken);
        return new OmlRun(code, output.ToString(), error.ToString());
    }

    /// <inheritdoc/>
    public async ValueTask InitializeAsync()
    {
        if (_host is [var url, var port])
        {
            Http.BaseAddress = new Uri(url);
            OrleansPort = int.Parse(port, CultureInfo.InvariantCulture);
            return;
        }

        var up = await OmlAt(
            "http://127.0.0.1:0",
            [
                "up",
                "--detach",
                "--data",
                Path.Combine(_folder, "data"),
                "--grpc-url",
                "http://127.0.0.1:0",
                "--json",
                "--",
                "--OrleansMl:Reports:Automatic=false",
                $"--Gateway:ImportRoots:0={Scratch("")}",
                "--OrleansMl:Sources:Connections:cases:Type=PostgreSql",
                $"--OrleansMl:Sources:Connections:cases:Secret=file:{Scratch("connection-string")}",
                "--Silo:GatewayPort",
                "0",
                .. Settings,
            ]
        );
        var ready = up.Done().Json;
        Http.BaseAddress = new Uri(ready.GetProperty("url").GetString()!);
        ProcessId = ready.GetProperty("processId").GetInt32();
        GrpcAddress = new Uri(ready.GetProperty("grpcUrl").GetString()!);
        using var record = JsonDocument.Parse(
            await System.IO.File.ReadAllBytesAsync(
                Path.Combine(_folder, "data", "silo.json"),
                TestContext.Current.CancellationToken
            )
        );
        OrleansPort = record.RootElement.GetProperty("gatewayPort").GetInt32();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_host is null)
            await OmlAt(null, "down", "--data", Path.Combine(_folder, "data"));
        Http.Dispose();
        Directory.Delete(_folder, recursive: true);
    }
}
