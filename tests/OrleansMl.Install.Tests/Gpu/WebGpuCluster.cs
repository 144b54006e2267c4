using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansMl.Engines.Onnx.Tests.Serving.Acceleration;

namespace OrleansMl.Install.Tests.Gpu;

/// <summary>Two silos from the archive. Only <see cref="GpuSilo"/> has a device: a software adapter that fails on demand.</summary>
internal sealed class WebGpuCluster : IAsyncDisposable
{
    public const string CpuSilo = "silo-1";
    public const string GpuSilo = "silo-2";

    private int _grainPort;

    public string Folder { get; } = Directory.CreateTempSubdirectory("oml-webgpu-").FullName;

    /// <summary>The device is lost while this file exists.</summary>
    public string FailureMarker => Path.Combine(Folder, "device-lost");

    private string State => Path.Combine(Folder, "cluster");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async Task StartAsync(string packages)
    {
        var variables = SoftwareAdapter.Require(Path.Combine(Folder, "driver.json"));
        await BuildDriverAsync();
        var archive = Directory.GetFiles(packages, "orleansml-?.*-linux-x64.tar.gz").Single();
        await Shell.CheckAsync("tar", "-xzf", archive, "-C", Folder);
        using (var listener = new TcpListener(IPAddress.Loopback, 0))
        {
            listener.Start();
            _grainPort = ((IPEndPoint)listener.LocalEndpoint).Port;
        }

        await StartSiloAsync(CpuSilo, $"--Silo:GatewayPort {_grainPort}", []);
        // The budget holds two versions with the default workspace.
        await StartSiloAsync(
            GpuSilo,
            "--Silo:ServingDevices webgpu:0=150MiB --OrleansMl:Predictor:DeviceRetryDelay 00:00:05 --Onnx:LoadTimeout 00:10:00",
            variables.Select(variable => $"{variable.Key}={variable.Value}")
        );
    }

    public Uri AddressOf(string silo, string port = "port") =>
        new($"http://127.0.0.1:{File.ReadAllText(Path.Combine(State, silo, port)).Trim()}");

    /// <summary>Connects an Orleans client to the silo without the device.</summary>
    public async Task<IHost> ConnectAsync()
    {
        var builder = new HostApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.UseOrleansClient(client =>
            client.UseLocalhostClustering(_grainPort, "oml", "cluster")
        );
        var host = builder.Build();
        await host.StartAsync(Cancel);
        return host;
    }

    public async Task<string> RunOmlAsync(params string[] arguments)
    {
        var (code, text) = await Shell.RunAsync(
            "env",
            [$"OML_URL={AddressOf(CpuSilo)}", Path.Combine(Folder, "orleansml/oml"), .. arguments]
        );
        Assert.True(code == 0, text);
        return text;
    }

    public async ValueTask DisposeAsync()
    {
        if (Directory.Exists(State))
        {
            foreach (var silo in new[] { CpuSilo, GpuSilo })
                await Shell.RunAsync(
                    "env",
                    $"OML_CLUSTER_DIR={State}",
                    "scripts/cluster",
                    "kill",
                    silo
                );
            await Shell.CheckAsync(
                "env",
                $"OML_CLUSTER_DIR={State}",
                "scripts/cluster",
                "down",
                "--delete"
            );
        }
        Directory.Delete(Folder, recursive: true);
    }

    private Task StartSiloAsync(string silo, string arguments, IEnumerable<string> variables) =>
        Shell.CheckAsync(
            "env",
            [
                .. variables,
                $"OML_CLUSTER_DIR={State}",
                $"OML_CLUSTER_PROGRAM={Folder}/orleansml/silo/OrleansMl.Silo",
                $"OML_CLUSTER_ARGS=--Silo:Roles gateway,serve --Telemetry:Prometheus true --OrleansMl:Reports:Automatic false {arguments}",
                "scripts/cluster",
                "start",
                silo,
            ]
        );

    private async Task BuildDriverAsync()
    {
        var library = Path.Combine(Folder, "driver.so");
        await Shell.CheckAsync(
            "gcc",
            "-shared",
            "-fPIC",
            $"-DDRIVER=\"{SoftwareAdapter.Library}\"",
            $"-DMARKER=\"{FailureMarker}\"",
            "tests/OrleansMl.Install.Tests/Gpu/failing_driver.c",
            "-o",
            library
        );
        await File.WriteAllTextAsync(
            Path.Combine(Folder, "driver.json"),
            $$$"""{"file_format_version": "1.0.0", "ICD": {"library_path": "{{{library}}}", "api_version": "1.3.0"}}""",
            Cancel
        );
    }
}
