using OrleansMl.Contracts.Federated;
using OrleansMl.Devices.Inputs;
using OrleansMl.Devices.Providers;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Devices.Graphs;

/// <summary>A job's graphs and preprocessing. It holds no trained weights, so simulated devices share one instance. Thread-safe until disposal.</summary>
internal sealed class GraphModel : IDisposable
{
    public const long DefaultFeatureBytes = 64 << 20;

    private readonly Lock _lock = new();
    private readonly Dictionary<DeviceFile, GraphSession> _sessions = [];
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

        Manifest = manifest;
        _folder = folder;
        _threads = threads;
        Features = new FeatureCache(featureBytes);
        Columns =
        [
            .. manifest.Inputs.Select(CreateColumn),
            .. manifest.Targets.Select(target => new TargetColumn(target)),
        ];
    }

    public DeviceManifest Manifest { get; }

    /// <summary>The provider for the training graph and the frozen encoder. A model that has one serves a single device.</summary>
    public Provider? Provider { get; init; }

    /// <summary>The inputs, followed by the targets.</summary>
    public IReadOnlyList<Column> Columns { get; }

    public FeatureCache Features { get; }

    /// <summary>Runs the graphs instead of their sessions, or null.</summary>
    public IGraphBackend? Backend { get; init; }

    /// <summary>Returns a graph's session, and loads it on first use.</summary>
    /// <exception cref="NotSupportedException">The runtime cannot load the graph.</exception>
    public GraphSession Load(DeviceFile graph)
    {
        lock (_lock)
        {
            if (_sessions.TryGetValue(graph, out var session))
                return session;

            var isAccelerated = graph == Manifest.Training || graph == Manifest.Features;
            var created = new GraphSession(
                PathOf(graph),
                _threads,
                isAccelerated ? Provider : null
            );
            _sessions[graph] = created;
            return created;
        }
    }

    /// <summary>Loads the graphs that training needs, so that a missing operator shows before a round.</summary>
    /// <exception cref="NotSupportedException">The runtime cannot load a graph.</exception>
    public void LoadTraining() => Verify(Manifest.Training);

    /// <summary>Loads a graph, and the frozen encoder before it.</summary>
    /// <exception cref="NotSupportedException">The runtime cannot load a graph.</exception>
    public void Verify(DeviceFile graph)
    {
        Load(graph);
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

    private TextTokenizer ReadTokenizer(DeviceInput input) =>
        TextTokenizer.Parse(
            File.ReadAllText(PathOf(input.Tokenizer!)),
            input.Prompt,
            input.Strip == true
        );

    private Column CreateColumn(DeviceInput input) =>
        input.Type switch
        {
            DeviceInput.TensorType => new TensorColumn(input),
            DeviceInput.ImageType => new ImageColumn(input),
            DeviceInput.MaskType => new MaskColumn(input),
            DeviceInput.TextType when input.Encoding is not null => new TaskColumn(
                input,
                ReadTokenizer(input)
            ),
            DeviceInput.TextType => new TextColumn(input, ReadTokenizer(input)),
            _ => throw new NotSupportedException(
                $"The input '{input.Name}' has the type '{input.Type}', which this version of OrleansMl.Devices does not support."
            ),
        };
}
