using System.Text;
using OrleansMl.Benchmarks.Federated;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Benchmarks.Overhead;
using OrleansMl.Benchmarks.Serving;
using OrleansMl.Client;

namespace OrleansMl.Benchmarks.Capacity;

/// <summary>The loads of the capacity benchmark. Each is spread evenly over the silos, and returns the number of its operations.</summary>
internal sealed class Workloads(
    IReadOnlyList<BenchSilo> silos,
    BenchOptions options,
    string folder,
    CancellationToken cancellationToken
) : IDisposable
{
    private const int TaskCallers = 24;
    private const int Connections = 64;
    private const string OneNumber =
        """{"inputs":[{"name":"x","datatype":"FP32","shape":[1,1],"data":[0.5]}]}""";

    private readonly OrleansMlClient[] _clients =
    [
        .. silos.Select(silo => new OrleansMlClient(silo.Url.ToString())),
    ];
    private readonly BenchDevices[] _fleets = [.. silos.Select(silo => new BenchDevices(silo.Url))];
    private readonly HttpClient _http = new();
    private byte[] _checkIn = [];

    private string TinyModel => Path.Combine(folder, "tiny.onnx");

    private int DevicesPerSilo => PerSilo(96);

    /// <summary>Prepares <see cref="RunTasksAsync"/>.</summary>
    public Task PrepareTasksAsync() =>
        new TrivialTasks(_clients[0]).PrepareAsync(folder, cancellationToken);

    /// <summary>Prepares all other loads.</summary>
    public async Task PrepareModelsAndDevicesAsync()
    {
        var served = Path.Combine(folder, "small.onnx");
        SmallModels.Write(TinyModel, width: 64);
        ServingModels.Write(served, hidden: 128, classes: 10);
        await _clients[0].Models.ImportAsync("small", served, cancellationToken: cancellationToken);

        await RoundsBench.TrainStartAsync(_clients[0], folder, cancellationToken);
        _checkIn = await CheckInBench.PrepareAsync(silos[0].Url, cancellationToken);
        foreach (var fleet in _fleets)
            await fleet.GrowAsync(DevicesPerSilo, cancellationToken);
    }

    public async Task<int> RunTasksAsync()
    {
        var count = PerSilo(960);
        await Task.WhenAll(
            _clients.Select(client =>
                new TrivialTasks(client).RunAsync(
                    count,
                    TaskCallers / silos.Count,
                    cancellationToken
                )
            )
        );
        return count * silos.Count;
    }

    /// <summary>Imports new models, and makes the first prediction with each, which loads it.</summary>
    public async Task<int> AddModelsAsync()
    {
        var count = PerSilo(96);
        await Task.WhenAll(silos.Zip(_clients, AddAsync));
        return count * silos.Count;

        async Task AddAsync(BenchSilo silo, OrleansMlClient client)
        {
            for (var i = 0; i < count; i++)
            {
                var name = $"model-{Guid.NewGuid():N}";
                await client.Models.ImportAsync(
                    name,
                    TinyModel,
                    cancellationToken: cancellationToken
                );
                using var body = new StringContent(OneNumber, Encoding.UTF8, "application/json");
                using var response = await _http.PostAsync(
                    new Uri(silo.Url, $"/v2/models/{name}/infer"),
                    body,
                    cancellationToken
                );
                response.EnsureSuccessStatusCode();
            }
        }
    }

    public Task<int> PredictAsync() => RepeatAsync(ServingBench.OneRow);

    public Task<int> CheckInAsync() => RepeatAsync(_checkIn);

    /// <summary>Runs federated rounds in which every device checks in, downloads a tiny model and uploads an update.</summary>
    public async Task<int> RunRoundsAsync()
    {
        var (cohort, rounds) = (DevicesPerSilo * silos.Count, options.Scaled(20));
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var devices = Task.WhenAll(_fleets.Select(fleet => fleet.Work(DevicesPerSilo, done.Token)));
        try
        {
            await RoundsBench.RunJobAsync(
                _clients[0],
                $"job-{Guid.NewGuid():N}",
                cohort,
                rounds,
                cancellationToken
            );
        }
        finally
        {
            await done.CancelAsync();
            await devices;
        }
        return cohort * rounds;
    }

    public void Dispose()
    {
        foreach (var each in (IDisposable[])[.. _clients, .. _fleets, _http])
            each.Dispose();
    }

    private int PerSilo(int total) => options.Scaled(total / silos.Count, min: 2);

    private async Task<int> RepeatAsync(byte[] request)
    {
        var figures = await ServingBench.LoadAsync(
            silos.Select(silo => silo.Url),
            silos.Select(silo => silo.ProcessId),
            Connections,
            request,
            folder,
            cancellationToken,
            warmUpSeconds: 0,
            options.Scale
        );
        return figures.Requests;
    }
}
