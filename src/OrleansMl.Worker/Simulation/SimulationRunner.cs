using System.Collections.Concurrent;
using OrleansMl.Client;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Training.Jobs.Simulation;
using OrleansMl.Data.Datasets;
using OrleansMl.Engines.Torch.Simulation;
using OrleansMl.Federated.Core.Simulation;
using OrleansMl.Simulation;
using OrleansMl.Worker.Training;

namespace OrleansMl.Worker.Simulation;

/// <summary>Runs a <see cref="SimulationJob"/>. Its devices use the SDK's protocol and trainer, as those of <c>oml federated-job simulate</c> do.</summary>
internal sealed class SimulationRunner : IDisposable
{
    /// <summary>One device uses the GPU while another prepares its batch. More would only wait, instead of going to other slots.</summary>
    private const int GpuThreads = 2;

    private readonly SimulationJob _job;
    private readonly SiloLink _silo;
    private readonly GpuPackage? _gpu;
    private readonly OrleansMlClient _client;
    private readonly CancellationTokenSource _end;
    private readonly ConcurrentQueue<string> _notes = new();

    private SimulationRunner(SimulationJob job, SiloLink silo, GpuPackage? gpu)
    {
        _job = job;
        _silo = silo;
        _gpu = gpu;
        _client = new OrleansMlClient(new OrleansMlClientOptions { Endpoints = job.Gateways });
        _end = CancellationTokenSource.CreateLinkedTokenSource(silo.Observer.Stop);
    }

    private int Threads => _gpu is null ? _job.BatchThreads() : GpuThreads;

    /// <summary>Runs devices until the worker is stopped, or returns when the gateways do not respond.</summary>
    /// <exception cref="InvalidInputException">The examples do not fit the model, or the cluster rejects the devices.</exception>
    public static SimulationOutcome Run(SimulationJob job, SiloLink silo) =>
        GpuPackage.Use(job, FolderOf(job), gpu =>
        {
            using var runner = new SimulationRunner(job, silo, gpu);
            try
            {
                runner.Serve();
                throw new OperationCanceledException(silo.Observer.Stop);
            }
            catch (OrleansMlException error)
            {
                return DeviceSession.IsTemporary(error)
                    ? new SimulationOutcome(error.Message)
                    : throw new InvalidInputException(
                        $"The cluster rejected a simulated device: {error.Message}",
                        error
                    );
            }
        });

    public void Dispose()
    {
        _end.Dispose();
        _client.Dispose();
    }

    private static string FolderOf(SimulationJob job) =>
        Path.Combine(job.ScratchDirectory, "package");

    /// <summary>Starts each requested device, and throws the first failure. Waiting for requests also shows the silo that the preparation is alive.</summary>
    private void Serve()
    {
        var preparing = GuardAsync(PrepareAsync);
        List<Task> tasks = [preparing];
        try
        {
            while (true)
            {
                var request = _silo.Replies.Take<DeviceRequested>(_end.Token);
                tasks.RemoveAll(task => task.IsCompletedSuccessfully);
                tasks.Add(GuardAsync(async () => await RunDeviceAsync(await preparing, request)));
            }
        }
        catch (OperationCanceledException) when (_end.IsCancellationRequested)
        {
            // No device may still be running a graph when the model is freed.
            Task.WhenAll(tasks)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing)
                .GetAwaiter()
                .GetResult();
            if (preparing.IsCompletedSuccessfully)
                preparing.Result.Dispose();
            if (tasks.Find(task => task.IsFaulted) is { } failed)
                failed.GetAwaiter().GetResult();
        }
    }

    private async Task<T> GuardAsync<T>(Func<Task<T>> run)
    {
        try
        {
            return await Task.Run(run, _end.Token);
        }
        catch
        {
            // Not awaited: the callbacks wake the thread that waits for this task.
            _ = _end.CancelAsync();
            throw;
        }
    }

    private async Task<DeviceTrainings> PrepareAsync()
    {
        var spec = SimulationDocument.Parse(_job.Simulation);
        var images = new PackedImages(_job.ImagePacks, File.OpenRead);
        var host = new SimulationHost(Note, Threads, _end.Token)
        {
            ReadImage = (hash, _) => Task.FromResult(images.Read(hash)),
            ReadSignature = () => Task.FromResult(_job.Signature),
            Folder = FolderOf(_job),
            Backend = _gpu is null ? null : new GpuBackend(_gpu),
        };
        var rows = LocalPreview
            .Read(_job.Dataset, _job.ShardPaths)
            .Where(row => row.Split == spec.Data.Split);
        var source = await SimulationSource.ReadAsync(
            spec.Data,
            _job.Dataset,
            rows.ToAsyncEnumerable(),
            Note
        );

        var trainings = new DeviceTrainings(host, spec, source);
        await trainings.PrepareAsync(Attach(_job.Downloader, new MemoryDeviceStore()), _job.Job);
        // A canceled send would leave half a message on the channel.
        await _silo.Channel.SendAsync(new DevicesReady(Threads), CancellationToken.None);
        return trainings;
    }

    private async Task<DeviceOutcome> RunDeviceAsync(
        DeviceTrainings trainings,
        DeviceRequested request
    )
    {
        var state = DeviceState.Load(request.StatePath);
        var session = Attach(request.Identity, state);
        var outcome = (
            await trainings.TakePartAsync(
                request.Device,
                training =>
                    session.RunTaskAsync(request.Task, GetWeightsAsync, training, _end.Token),
                _end.Token
            )
        )!;

        var round = request.Task.Round!.Value;
        var saved = state.Save(
            Path.Combine(_job.ScratchDirectory, $"state-{request.Device}-{round}")
        );
        await _silo.Channel.SendAsync(
            new DeviceFinished(
                request.Device,
                round,
                outcome,
                saved,
                [.. _notes, .. _gpu?.Warnings ?? []]
            ),
            CancellationToken.None
        );
        return outcome;

        Task<byte[]> GetWeightsAsync(CheckInResponse task) =>
            request.WeightsPath is { } path
                ? File.ReadAllBytesAsync(path, _end.Token)
                : session.Connection.GetWeightsAsync(
                    task.Task!,
                    task.Base!,
                    before: null,
                    _end.Token
                );
    }

    private DeviceSession Attach(DeviceRegistered device, IDeviceStore store) =>
        DeviceSession.Attach(_client.Transport, device, store);

    // A task's notes have no prefix such as "note: ".
    private void Note(string line) => _notes.Enqueue(line.Split(": ", 2)[^1]);
}
