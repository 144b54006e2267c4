using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices.Inputs;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Devices.Graphs;

/// <summary>A job's graphs and preprocessing. It holds no trained weights, so simulated devices share one instance. Thread-safe until disposal.</summary>
internal sealed class GraphModel : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<DeviceFile, InferenceSession> _sessions = [];
    private readonly string _folder;
    private readonly int _threads;

    /// <param name="manifest">The job's manifest.</param>
    /// <param name="folder">The folder with the manifest's files, named by hash.</param>
    /// <param name="threads">The threads of one run.</param>
    /// <param name="featureBytes">The memory for a frozen encoder's outputs.</param>
    /// <exception cref="NotSupportedException">This device cannot run the model.</exception>
    public GraphModel(DeviceManifest manifest, string folder, int threads, long featureBytes)
    {
        if (NativeRuntime.Failure is { } failure)
            throw new NotSupportedException(failure);

        (Manifest, _folder, _threads) = (manifest, folder, threads);
        Features = new FeatureCache(featureBytes);
        Columns =
        [
            .. manifest.Inputs.Select(CreateColumn),
            .. manifest.Targets.Select(target => new TargetColumn(target)),
        ];
    }

    public DeviceManifest Manifest { get; }

    /// <summary>The inputs, followed by the targets.</summary>
    public IReadOnlyList<Column> Columns { get; }

    public FeatureCache Features { get; }

    /// <summary>Runs the graphs instead of their sessions, or null.</summary>
    public IGraphBackend? Backend { get; init; }

    /// <summary>Returns a graph's session, and loads it on first use.</summary>
    /// <exception cref="NotSupportedException">The runtime cannot load the graph.</exception>
    public InferenceSession Load(DeviceFile graph)
    {
        lock (_lock)
        {
            if (_sessions.TryGetValue(graph, out var session))
                return session;

            // Failures arrive as exceptions; the runtime would also log each cancelled run as an error.
            using var options = new SessionOptions
            {
                IntraOpNumThreads = _threads,
                LogSeverityLevel = OrtLoggingLevel.ORT_LOGGING_LEVEL_FATAL,
            };
            options.AddSessionConfigEntry("session.force_spinning_stop", "1");
            // A memory pattern is one more block for each distinct batch shape.
            options.EnableMemoryPattern = false;
            try
            {
                return _sessions[graph] = new InferenceSession(PathOf(graph), options);
            }
            catch (OnnxRuntimeException error)
            {
                throw new NotSupportedException(
                    $"This device's ONNX Runtime cannot load the job's graph: {error.Message}",
                    error
                );
            }
        }
    }

    /// <summary>Loads the graphs that training needs, so that a missing operator shows before a round.</summary>
    /// <exception cref="NotSupportedException">The runtime cannot load a graph.</exception>
    public void LoadTraining()
    {
        Load(Manifest.Training);
        if (Manifest.Features is { } encoder)
            Load(encoder);
    }

    /// <summary>Frees the sessions' memory. No graph may be running.</summary>
    public void Unload()
    {
        lock (_lock)
        {
            foreach (var session in _sessions.Values)
                session.Dispose();
            _sessions.Clear();
        }
    }

    public void Dispose() => Unload();

    private string PathOf(DeviceFile file) => Path.Combine(_folder, file.Sha256.Hex);

    private Column CreateColumn(DeviceInput input) =>
        input.Type switch
        {
            DeviceInput.TensorType => new TensorColumn(input),
            DeviceInput.ImageType => new ImageColumn(input),
            DeviceInput.TextType => new TextColumn(
                input,
                TextTokenizer.Parse(
                    File.ReadAllText(PathOf(input.Tokenizer!)),
                    input.Prompt,
                    input.Strip == true
                )
            ),
            _ => throw new NotSupportedException(
                $"The input '{input.Name}' has the type '{input.Type}', which this version of OrleansMl.Devices does not support."
            ),
        };
}
