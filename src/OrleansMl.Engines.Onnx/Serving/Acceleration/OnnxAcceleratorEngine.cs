using Microsoft.Extensions.Options;
using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Acceleration;
using OrleansMl.Engines.Onnx.Models;

namespace OrleansMl.Engines.Onnx.Serving.Acceleration;

/// <summary>Loads models onto GPUs, and checks each against the CPU.</summary>
internal sealed class OnnxAcceleratorEngine(
    OnnxInferenceEngine engine,
    IOptions<OnnxEngineOptions> engineOptions,
    TimeProvider time
) : IAcceleratorEngine
{
    private const long SmallModelBytes = 1 << 20;
    private const string CpuProvider = "CPUExecutionProvider";

    private readonly OnnxEngineOptions _options = engineOptions.Value;

    public string Describe(string accelerator) => OnnxAccelerator.Of(accelerator).Describe();

    public string? FindCpuPreference(string path)
    {
        if (new FileInfo(path).Length < SmallModelBytes)
            return "Models under 1 MiB stay on the CPU with 'device: auto'.";
        return GraphOutline
            .Read(path)
            .Nodes.Any(node => node.Type.StartsWith("TreeEnsemble", StringComparison.Ordinal))
            ? "Trees stay on the CPU with 'device: auto'."
            : null;
    }

    public IAcceleratorSession Load(
        string path,
        ModelSignature signature,
        AcceleratorLoadOptions options
    )
    {
        ArgumentNullException.ThrowIfNull(options);
        var accelerator = OnnxAccelerator.Of(options.Device);
        accelerator.Describe();

        // The CPU session ends before the accelerator's begins, so that the weights are in memory only once.
        AcceleratorParity parity;
        using (var cpu = engine.Load(path, signature))
            parity = AcceleratorParity.Record(cpu, GraphOutline.Read(path).Facts, options);

        try
        {
            return LoadingThread.Run(() => LoadHere(path, signature, accelerator, options, parity));
        }
        catch (Exception error)
            when (error is OnnxRuntimeException or InvalidInputException or UnavailableException)
        {
            // The CPU has loaded the file and accepted the inputs, so the accelerator is the cause.
            var native = error.InnerException ?? error;
            throw AcceleratorErrors.Translate(native, accelerator.Name)
                ?? new AcceleratorException(
                    IsTemporary(error) ? AcceleratorFault.Failed : AcceleratorFault.Unsupported,
                    $"The model does not run on {accelerator.Name}: {AcceleratorErrors.Summarize(native)}",
                    error
                );
        }
    }

    private static bool IsTemporary(Exception error) =>
        error is UnavailableException or InvalidInputException { Cause: ErrorCauses.LoadTimeout };

    private static Dictionary<string, int> CountCpuNodes(
        InferenceSession session,
        string accelerator
    )
    {
        var nodes = OnnxNativeApi.ListAssignments(session);
        if (nodes.TrueForAll(node => node.Provider == CpuProvider))
            throw new AcceleratorException(
                AcceleratorFault.Unsupported,
                $"The device {accelerator} supports none of the model's operators."
            );

        return nodes
            .Where(node => node.Provider == CpuProvider)
            .CountBy(node => node.Operator, StringComparer.Ordinal)
            .ToDictionary(StringComparer.Ordinal);
    }

    private OnnxAcceleratorSession LoadHere(
        string path,
        ModelSignature signature,
        OnnxAccelerator accelerator,
        AcceleratorLoadOptions options,
        AcceleratorParity parity
    )
    {
        var outline = GraphOutline.Read(path);
        var indexes = new IndexLimits(OnnxModel.Read(() => File.OpenRead(path)), outline);
        InferenceSession native;
        lock (accelerator.GetLifetimeGate())
            native = engine.Open(path, Path.GetFileName(path), out _, Configure, isOnCpu: false);

        var limit = _options.MaxOutputBytes;
        var runner = new AcceleratorRunner(accelerator, native, indexes, options.MaxRows, limit);
        var session = new OnnxInferenceSession(native, signature, limit, runner);
        try
        {
            var cpuNodes = CountCpuNodes(native, accelerator.Name);
            return new OnnxAcceleratorSession(
                session,
                cpuNodes,
                Verify(session, options, parity, outline.HasHalfWeights)
            );
        }
        catch
        {
            session.Dispose();
            throw;
        }

        void Configure(SessionOptions created)
        {
            created.AddSessionConfigEntry("session.record_ep_graph_assignment_info", "1");
            accelerator.Configure(created, options.MemoryLimit);
        }
    }

    private double Verify(
        OnnxInferenceSession session,
        AcceleratorLoadOptions options,
        AcceleratorParity parity,
        bool hasHalfWeights
    )
    {
        // Each batch size may compile shaders of its own.
        var timeout = _options.LoadTimeout * (1 + PaddedSizes.UpTo(options.MaxRows).Count());
        using var deadline = new Deadline(time, timeout, session.Terminate);
        try
        {
            var difference = parity.Verify(session, options.Device, hasHalfWeights);
            deadline.Dispose();
            return deadline.Passed ? throw TooSlow() : difference;
        }
        catch (InvalidInputException) when (deadline.Passed)
        {
            throw TooSlow();
        }

        AcceleratorException TooSlow() =>
            new(
                AcceleratorFault.Failed,
                $"The model's warm-up on {options.Device} took longer than {timeout.TotalSeconds} s (Onnx:LoadTimeout for each batch size)."
            );
    }
}
