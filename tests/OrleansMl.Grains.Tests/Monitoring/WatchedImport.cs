using System.Runtime.InteropServices;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.FirstTraffic;
using OrleansMl.Core.Tensors;
using OrleansMl.Grains.Monitoring;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Grains.Tests.Monitoring;

/// <summary>Monitors an imported model without a cluster. Two silos count each window, and the state is stored and read again after it.</summary>
internal sealed class WatchedImport(bool isMatrix = false, DatasetManifest? summary = null)
{
    private const int RowsPerSilo = 150;

    private static readonly string[] Cities = ["Oslo", "Rome", "Lima", "Pune"];
    private static readonly WatchPolicy Policy = new();

    private readonly Random _random = new(1);
    private readonly InputMonitor _monitor = new(
        new(null!, null!, null!, TimeProvider.System),
        Options.Create(new WatchOptions()),
        TimeProvider.System,
        NullLogger<InputMonitor>.Instance
    );
    private int _window;

    public int Version { get; set; } = 1;

    public ModelWatchState State { get; private set; } = new();

    /// <summary>The active alerts, each as its cause and first input.</summary>
    public IEnumerable<string> Alerts =>
        State
            .Alerts.Where(alert => alert.ClearedAt is null && alert.Version == Version)
            .Select(alert => $"{alert.Cause} {alert.Feature}");

    public async Task ServeAsync(int windows, Func<Sale, Sale>? fault = null)
    {
        for (var end = _window + windows; _window < end; _window++)
        {
            var profile = BuildProfile();
            var open = new OpenWindows(profile);
            foreach (var silo in new[] { "a", "b" })
                open.Take(Count(profile, silo, fault ?? (sale => sale)), after: -1);

            var next = await _monitor.CloseAsync(
                State,
                open,
                Policy,
                open.Through(long.MaxValue)[0],
                TestContext.Current.CancellationToken
            );
            State = JsonSerializer.Deserialize<ModelWatchState>(
                JsonSerializer.Serialize(next, ContractsJson.Options),
                ContractsJson.Options
            )!;
        }
    }

    private static InferenceTensor Numbers(string name, int width, IEnumerable<float> values) =>
        new()
        {
            Name = name,
            Datatype = "FP32",
            Shape = [RowsPerSilo, width],
            Data = MemoryMarshal.AsBytes<float>([.. values]).ToArray(),
        };

    private static InferenceTensor Texts(string name, IEnumerable<string> values) =>
        new()
        {
            Name = name,
            Datatype = TensorDatatypes.Bytes,
            Shape = [RowsPerSilo, 1],
            Data = TensorValues.OfTexts(values),
        };

    private IReadOnlyList<InferenceTensor> ToTensors(Sale[] sales) =>
        isMatrix
            ? [Numbers("x", 2, sales.SelectMany(sale => new[] { sale.Price, sale.Daylight }))]
            :
            [
                Numbers("price", 1, sales.Select(sale => sale.Price)),
                Numbers("daylight", 1, sales.Select(sale => sale.Daylight)),
                Texts("city", sales.Select(sale => sale.City)),
                Texts("buyer", sales.Select(sale => sale.Buyer)),
            ];

    private VersionProfile BuildProfile()
    {
        var inputs = ToTensors([])
            .Select(tensor => new TensorSignature
            {
                Name = tensor.Name,
                Datatype = tensor.Datatype,
                Shape = [-1, tensor.Shape[1]],
                Dimensions = ["", ""],
            });

        // An input that is not sampled spares the estimates of effects, which need a cluster.
        var image = new TensorSignature
        {
            Name = "image",
            Datatype = "UINT8",
            Shape = [-1, 2, 2],
        };
        var version = new ModelVersionSnapshot
        {
            Id = new("sales", Version),
            Onnx = default,
            Signature = new() { Inputs = [.. inputs, image], Outputs = [] },
            Lineage = new(),
        };
        return TrafficPlans.AddTo(
            ProfileBuilder.Build(version, summary, Policy),
            version,
            summary,
            Policy
        );
    }

    private WatchReport Count(VersionProfile profile, string silo, Func<Sale, Sale> fault)
    {
        var counter = new VersionCounter(profile, limit: 1);
        counter.Add(
            new WatchedCall
            {
                Version = profile.Version,
                Reference = "",
                At = profile.BeginOf(_window),
                CallId = silo,
                Inputs = ToTensors([
                    .. Enumerable.Range(0, RowsPerSilo).Select(_ => fault(Draw())),
                ]),
                Outputs = [],
            },
            outliers: null
        );
        return counter.Report(silo)!;
    }

    // A year has 26 windows.
    private Sale Draw() =>
        new(
            20 + (60 * _random.NextSingle()),
            (float)(12 - (5 * Math.Cos(2 * Math.PI * _window / 26)) + _random.NextDouble()),
            Cities[_random.Next(Cities.Length)],
            $"buyer{_random.Next()}"
        );

    internal sealed record Sale(float Price, float Daylight, string City, string Buyer);
}
