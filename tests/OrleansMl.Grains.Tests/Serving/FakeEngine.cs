using System.Collections.Concurrent;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Inference;

namespace OrleansMl.Grains.Tests.Serving;

/// <summary>Sessions that echo their first input, as slow or broken as a test wants them.</summary>
internal sealed class FakeEngine : IInferenceEngine, ILocalArtifacts
{
    public long? InlineVolume { get; set; } = 1;

    public SessionEngine Engine { get; set; } = new(SessionEngine.OnnxRuntime);

    /// <summary>Loading fails while set.</summary>
    public Exception? LoadError { get; set; }

    /// <summary>Loading waits for this.</summary>
    public ManualResetEventSlim LoadGate { get; } = new(initialState: true);

    /// <summary>Running waits for this.</summary>
    public ManualResetEventSlim RunGate { get; } = new(initialState: true);

    public ConcurrentQueue<string> Loads { get; } = new();

    public ConcurrentQueue<string> Disposals { get; } = new();

    public ConcurrentQueue<bool> RanOnPool { get; } = new();

    /// <summary>Rows of each run.</summary>
    public ConcurrentQueue<long> Rows { get; } = new();

    public ConcurrentQueue<bool> LoadedOnPool { get; } = new();

    public ModelSignature ReadSignature(string path) => TestModels.Signature;

    public ForeignModel Read(IReadOnlyList<ModelSourceFile> files, string target) =>
        new(files[0].Path, TestModels.Signature, ModelFileMetadata.None, Refusal: null);

    public IInferenceSession Load(string path, ModelSignature signature)
    {
        LoadGate.Wait(TestContext.Current.CancellationToken);
        LoadedOnPool.Enqueue(Thread.CurrentThread.IsThreadPoolThread);
        if (LoadError is { } error)
            throw error;
        Loads.Enqueue(path);
        return new Session(this, path, signature);
    }

    /// <summary>Artifacts that are real files, by hash; others are their own hash.</summary>
    public ConcurrentDictionary<string, string> Files { get; } = new();

    /// <summary>Artifacts whose download blocks until their task completes.</summary>
    public ConcurrentDictionary<ArtifactId, Task> Late { get; } = new();

    /// <summary>Counts the callers waiting for such an artifact.</summary>
    public SemaphoreSlim Waiting { get; } = new(0);

    public async Task<IArtifactLease> AcquireAsync(
        ArtifactId id,
        CancellationToken cancellationToken
    )
    {
        if (Late.TryGetValue(id, out var arrival))
        {
            Waiting.Release();
            await arrival.WaitAsync(cancellationToken);
        }
        return new Lease(Files.GetValueOrDefault(id.Hex, id.Hex));
    }

    private sealed record Lease(string Path) : IArtifactLease
    {
        public Stream OpenRead() => File.OpenRead(Path);

        public void Dispose() { }
    }

    private sealed class Session(FakeEngine engine, string path, ModelSignature signature)
        : IInferenceSession
    {
        public ModelSignature Signature => signature;

        public long? InlineVolume => engine.InlineVolume;

        public SessionEngine Engine => engine.Engine;

        public IReadOnlyList<InferenceTensor> Run(
            IReadOnlyList<InferenceTensor> inputs,
            IReadOnlyList<string> outputs,
            TensorMemory? memory
        )
        {
            engine.RunGate.Wait(TestContext.Current.CancellationToken);
            engine.Rows.Enqueue(inputs[0].Shape[0]);
            engine.RanOnPool.Enqueue(Thread.CurrentThread.IsThreadPoolThread);
            return [inputs[0] with { Name = "y" }];
        }

        public void Dispose() => engine.Disposals.Enqueue(path);
    }
}
