using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.ML.OnnxRuntime;
using Microsoft.ML.OnnxRuntime.Tensors;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.OnnxFiles;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving;
using OrleansMl.Engines.Onnx.Models;
using OrleansMl.Engines.Onnx.Serving.Sharing;
using OrleansMl.Platform;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>Loads models into ONNX Runtime on the CPU, one session per version.</summary>
internal sealed partial class OnnxInferenceEngine : IInferenceEngine
{
    private readonly OnnxEngineOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger<OnnxInferenceEngine> _logger;
    private readonly WeightGroups _weights = new();
    private readonly Lazy<NativeMemoryLimit>? _memory;

    public OnnxInferenceEngine(
        IOptions<OnnxEngineOptions> options,
        TimeProvider time,
        ILogger<OnnxInferenceEngine> logger
    )
    {
        _options = options.Value;
        _time = time;
        _logger = logger;
        // Lazy, because creating the arena loads the native library.
        _memory = _options.MaxMemoryBytes is { } bytes
            ? new(() => NativeMemoryLimit.Of(bytes))
            : null;
    }

    public ModelSignature ReadSignature(string path) =>
        LoadingThread.Run(() => ReadSignatureHere(path));

    public ForeignModel Read(IReadOnlyList<ModelSourceFile> files, string target)
    {
        ArgumentNullException.ThrowIfNull(files);
        return LoadingThread.Run(() =>
        {
            var model = ReadHere(files, target);
            return target.Length == 0 ? model : WithDynamicBatch(model, files[0].Name, target);
        });
    }

    public long MeasureExpansion(string path)
    {
        CheckSize(Path.GetFileName(path), new FileInfo(path));
        using var file = File.OpenRead(path);
        return ReadOutline(file, Path.GetFileName(path)).Expansion;
    }

    public IInferenceSession Load(string path, ModelSignature signature)
    {
        ArgumentNullException.ThrowIfNull(signature);
        return LoadingThread.Run(() => LoadHere(path, signature, shared: null));
    }

    public IInferenceSession Load(string path, ModelSignature signature, ModelPartFiles parts)
    {
        ArgumentNullException.ThrowIfNull(signature);
        ArgumentNullException.ThrowIfNull(parts);
        var shared = _weights.Join(parts, ShareableTensor.Find(path, parts.Paths.Keys));
        try
        {
            return LoadingThread.Run(() => LoadHere(path, signature, shared));
        }
        catch
        {
            shared?.Dispose();
            throw;
        }
        finally
        {
            // ONNX Runtime has read and freed its own copy of the shared weights.
            NativeHeap.Trim();
        }
    }

    public IInferenceSession LoadForOneRun(string path, ModelSignature signature) =>
        LoadingThread.Run(() =>
            new OnnxInferenceSession(
                Open(path, Path.GetFileName(path), out var outline, AvoidCopies),
                signature,
                _options.MaxOutputBytes
            )
            {
                Arena = ArenaOf(outline),
            }
        );

    // Both would keep a second form of each matrix.
    private static void AvoidCopies(SessionOptions options)
    {
        options.AddSessionConfigEntry("session.disable_prepacking", "1");
        options.AddSessionConfigEntry(
            "optimization.disable_specified_optimizers",
            "ConstantFolding"
        );
        options.EnableCpuMemArena = false;
        options.EnableMemoryPattern = false;
    }

    private ModelSignature ReadSignatureHere(string path)
    {
        using var session = Open(path, Path.GetFileName(path), out var outline);
        return OnnxSignature.Of(session, outline);
    }

    private OnnxInferenceSession LoadHere(
        string path,
        ModelSignature signature,
        WeightGroupLease? shared
    )
    {
        var began = _time.GetTimestamp();
        var session = Open(path, Path.GetFileName(path), out var outline, shared: shared);
        OnnxInferenceSession loaded;
        try
        {
            OnnxSignature.CheckDeclared(signature, OnnxSignature.Of(session, outline));
            loaded = new OnnxInferenceSession(session, signature, _options.MaxOutputBytes)
            {
                Shared = shared,
                Arena = ArenaOf(outline),
            };
        }
        catch
        {
            session.Dispose();
            throw;
        }
        try
        {
            loaded.Fallback = EvaluatorLoader.TryAttach(loaded, path, outline, _options, _logger);
            var call = WarmUp(loaded, outline.Facts);
            // The estimate is conservative, since batches cost less per row. The row count does not predict the cost of a photo or long text.
            loaded.InlineVolume =
                _options.InlineThreshold == TimeSpan.Zero
                || call is null
                || signature.Inputs.Any(input => input.Preprocessed)
                    ? null
                    : (long)(_options.InlineThreshold / call.Value);
            if (call is { } measured)
                LogLoaded(
                    Path.GetFileName(path),
                    _time.GetElapsedTime(began).TotalMilliseconds,
                    measured.TotalMicroseconds,
                    loaded.InlineVolume ?? 0
                );
            return loaded;
        }
        catch
        {
            loaded.Dispose();
            throw;
        }
    }

    private (NativeMemoryLimit, long)? ArenaOf(GraphOutline outline) =>
        _memory is null ? null : (_memory.Value, outline.Model.Length + outline.Expansion);

    private void CheckSize(string name, FileInfo file)
    {
        if (!file.Exists)
            throw new FileNotFoundException($"the model file {file} was not found.", file.FullName);
        if (file.Length > _options.MaxModelBytes)
            throw new InvalidInputException(
                $"{name} has {file.Length:N0} bytes; the limit for a model is {_options.MaxModelBytes:N0}."
            );
    }

    /// <summary>Creates a session. Unless it is on the CPU, <paramref name="configure"/> adds its device.</summary>
    internal InferenceSession Open(
        string path,
        string name,
        out GraphOutline outline,
        Action<SessionOptions>? configure = null,
        WeightGroupLease? shared = null,
        bool isOnCpu = true
    )
    {
        var stored = new FileInfo(path);
        CheckSize(name, stored);
        using (var file = File.OpenRead(path))
            outline = ReadOutline(file, name);
        if (_memory is null)
            return CreateSession(path, name, outline, configure, shared);

        // The runtime holds the parsed file while it makes its own copy of the weights.
        var graph = outline;
        if (isOnCpu)
            configure += NativeMemoryLimit.Apply;
        return _memory.Value.Load(name, 2 * (stored.Length + graph.Expansion), () =>
            CreateSession(path, name, graph, configure, shared)
        );
    }

    private InferenceSession CreateSession(
        string path,
        string name,
        GraphOutline outline,
        Action<SessionOptions>? configure,
        WeightGroupLease? shared
    )
    {
        using var sessionOptions = CreateOptions(configure);
        // The flag is set from another thread; the runtime checks it between loading steps.
        using var limit = new Deadline(_time, _options.LoadTimeout, () =>
            sessionOptions.SetLoadCancellationFlag(true)
        );
        try
        {
            return shared?.CreateSession(path, sessionOptions)
                ?? new InferenceSession(path, sessionOptions);
        }
        catch (OnnxRuntimeException e)
        {
            if (limit.Passed)
                throw TooSlow("loading", e);
            throw ModelFormatDetector.Describe(path) is { } known
                ? OnnxErrors.InvalidModel(name, known, e)
                : OnnxErrors.OfLoad(name, path, e, outline);
        }
    }

    private static GraphOutline ReadOutline(FileStream file, string name)
    {
        try
        {
            var model = OnnxField.ModelOf(file);
            ExternalTensor.ThrowIfPresent(name, model);
            return GraphOutline.Read(model);
        }
        catch (InvalidDataException error)
        {
            throw OnnxErrors.InvalidModel(
                name,
                ModelFormatDetector.Describe(file.Name) ?? error.Message,
                error
            );
        }
    }

    private InvalidInputException TooSlow(string what, Exception inner) =>
        new($"the model's {what} took longer than {_options.LoadTimeout.TotalSeconds} s.", inner)
        {
            Cause = ErrorCauses.LoadTimeout,
        };

    private SessionOptions CreateOptions(Action<SessionOptions>? configure = null)
    {
        var created = new SessionOptions
        {
            IntraOpNumThreads = _options.IntraOpThreads,
            ExecutionMode = ExecutionMode.ORT_SEQUENTIAL,
            EnableCpuMemArena = _options.UseMemoryArena,
            EnableMemoryPattern = _options.UseMemoryPattern,
            GraphOptimizationLevel = GraphOptimizationLevel.ORT_ENABLE_ALL,
            // Errors surface as exceptions; the native log would only repeat them on stderr.
            LogSeverityLevel = OrtLoggingLevel.ORT_LOGGING_LEVEL_FATAL,
        };
        try
        {
            var spinning = _options.AllowSpinning ? "1" : "0";
            created.AddSessionConfigEntry("session.intra_op.allow_spinning", spinning);
            configure?.Invoke(created);
            return created;
        }
        catch
        {
            created.Dispose();
            throw;
        }
    }

    /// <summary>Runs the model on zeros, checks the outputs and returns the median latency. Returns null if the model rejects synthetic inputs.</summary>
    private TimeSpan? WarmUp(OnnxInferenceSession session, ModelFileMetadata metadata)
    {
        using var limit = new Deadline(_time, _options.LoadTimeout, session.Terminate);
        var probe = ModelProbe.Find(session, metadata, out var rejection);
        if (limit.Passed)
            throw TooSlow("warm-up", rejection!);
        if (probe is null)
        {
            LogNotTried(rejection!.Message);
            return null;
        }
        CheckOutputs(session.Signature, probe.Outputs);
        try
        {
            var calls = new TimeSpan[_options.TimedCalls];
            for (var i = 0; i < calls.Length; i++)
            {
                var began = _time.GetTimestamp();
                session.Run(probe.Inputs, []);
                calls[i] = _time.GetElapsedTime(began);
            }
            return OrderStatistics.Quantile(calls, 0.5);
        }
        catch (InvalidInputException e) when (limit.Passed)
        {
            throw TooSlow("warm-up", e);
        }
    }

    private static void CheckOutputs(
        ModelSignature signature,
        IReadOnlyList<InferenceTensor> outputs
    )
    {
        foreach (var (declared, actual) in signature.Outputs.Zip(outputs))
        {
            if (
                declared.Datatype != actual.Datatype
                || !(declared.AnyRank || OnnxSignature.Fits(declared.Shape, actual.Shape))
            )
                throw new InvalidInputException(
                    $"the output '{declared.Name}' was declared as {declared.Datatype}[{string.Join(", ", declared.Shape)}], but the model returned {actual.Datatype}[{string.Join(", ", actual.Shape)}]."
                );
        }
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "The model could not be tested with synthetic inputs, so its first calls will not run inline on the caller's thread: {Reason}"
    )]
    private partial void LogNotTried(string reason);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Loaded {Model} in {LoadMilliseconds:0.0} ms; a call takes {CallMicroseconds:0.0} µs, so up to {InlineVolume} rows run inline"
    )]
    private partial void LogLoaded(
        string model,
        double loadMilliseconds,
        double callMicroseconds,
        long inlineVolume
    );
}
