using System.Numerics.Tensors;
using Microsoft.ML.OnnxRuntime;
using Microsoft.ML.OnnxRuntime.Tensors;

namespace OrleansMl.Devices.Providers;

/// <summary>Runs one graph on the CPU, or on a provider for as long as that works and agrees with the CPU. Without a provider, runs may overlap.</summary>
internal sealed class GraphSession : IDisposable
{
    private readonly string _path;
    private readonly int _threads;
    private readonly Provider? _provider;

    // Only one session is open at a time, because each holds a copy of the frozen weights.
    private InferenceSession? _session;
    private bool _isOnProvider;

    /// <exception cref="NotSupportedException">The runtime cannot load the graph.</exception>
    public GraphSession(string path, int threads, Provider? provider)
    {
        _path = path;
        _threads = threads;
        _provider = provider;
        var session = Load(onProvider: false);
        Inputs = session.InputNames;
        Outputs = session.OutputNames;
    }

    public IReadOnlyList<string> Inputs { get; }

    public IReadOnlyList<string> Outputs { get; }

    /// <exception cref="OnnxRuntimeException">The run was terminated, or failed on the CPU.</exception>
    public IDisposableReadOnlyCollection<OrtValue> Run(
        RunOptions options,
        OrtValue[] inputs,
        IReadOnlyList<string> outputs
    )
    {
        if (_provider is null)
            return Load(onProvider: false).Run(options, Inputs, inputs, outputs);

        Exception? failure = null;
        if (_provider.IsUsable || _isOnProvider)
        {
            lock (Provider.Gate)
            {
                try
                {
                    if (_provider.IsUsable)
                        return RunOnProvider(_provider, options, inputs, outputs);
                }
                // The app's callback can throw anything.
                catch (Exception error)
                    when (error is not OnnxRuntimeException || !options.Terminate)
                {
                    failure = error;
                }
                Close();
            }
        }

        // If the CPU fails too, the examples are at fault, and the provider stays.
        var results = Load(onProvider: false).Run(options, Inputs, inputs, outputs);
        if (failure is not null)
            _provider.FallBack(failure);
        return results;
    }

    public void Dispose() => Close();

    private static ReadOnlySpan<float> FloatsOf(OrtValue tensor) =>
        tensor.GetTensorTypeAndShape().ElementDataType is TensorElementType.Float
            ? tensor.GetTensorDataAsSpan<float>()
            : [];

    private static bool IsZero(ReadOnlySpan<float> values) => !values.ContainsAnyExcept(0f);

    private IDisposableReadOnlyCollection<OrtValue> RunOnProvider(
        Provider provider,
        RunOptions options,
        OrtValue[] inputs,
        IReadOnlyList<string> outputs
    )
    {
        if (!provider.Unchecked.TryGetValue(_path, out var zeros))
        {
            zeros = Check(provider, options, inputs);
            provider.Unchecked[_path] = zeros;
        }

        var results = Load(onProvider: true).Run(options, Inputs, inputs, outputs);
        try
        {
            List<string> started = [];
            foreach (var (name, result) in outputs.Zip(results))
            {
                if (!float.IsFinite(TensorPrimitives.SumOfMagnitudes(FloatsOf(result))))
                    throw new NotSupportedException($"'{name}' is infinite or NaN");
                if (zeros.Contains(name) && !IsZero(FloatsOf(result)))
                    started.Add(name);
            }

            // A new adapter's first matrix has no gradient until the second step, so the first check says nothing about it.
            if (started.Count > 0)
                Check(provider, options, inputs);
            zeros.ExceptWith(started);
            return results;
        }
        catch
        {
            results.Dispose();
            throw;
        }
    }

    /// <summary>Compares one run with the CPU's, and returns the outputs that were zero.</summary>
    private HashSet<string> Check(Provider provider, RunOptions options, OrtValue[] inputs)
    {
        Close();
        var model = File.ReadAllBytes(_path);
        Dropout.Disable(model);

        Dictionary<string, float[]> expected;
        using (var settings = CreateCheckOptions(null))
        using (var cpu = new InferenceSession(model, settings))
            expected = Compute(cpu);

        // The runtime silently gives the CPU any node that the provider does not take, and only a profile shows which.
        var folder = Directory.CreateTempSubdirectory("orleansml-");
        try
        {
            using var settings = CreateCheckOptions(provider);
            settings.ProfileOutputPathPrefix = Path.Combine(folder.FullName, "profile");
            settings.EnableProfiling = true;
            using var session = new InferenceSession(model, settings);
            var actual = Compute(session);
            provider.Approve(Provider.ReadName(session.EndProfiling()), expected, actual);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
        return [.. Outputs.Where(name => IsZero(expected[name]))];

        Dictionary<string, float[]> Compute(InferenceSession session)
        {
            using var results = session.Run(options, Inputs, inputs, Outputs);
            return Outputs
                .Zip(results, (name, result) => (name, FloatsOf(result).ToArray()))
                .ToDictionary(StringComparer.Ordinal);
        }
    }

    private void Close()
    {
        lock (_isOnProvider ? Provider.Gate : new Lock())
            _session?.Dispose();
        _session = null;
        _isOnProvider = false;
    }

    private InferenceSession Load(bool onProvider)
    {
        if (_session is not null && _isOnProvider == onProvider)
            return _session;

        Close();
        using var options = CreateOptions(onProvider ? _provider : null);
        try
        {
            _session = new InferenceSession(_path, options);
            _isOnProvider = onProvider;
            return _session;
        }
        catch (OnnxRuntimeException error) when (!onProvider)
        {
            throw new NotSupportedException(
                $"This device's ONNX Runtime cannot load the job's graph: {error.Message}",
                error
            );
        }
    }

    /// <summary>A graph in memory has no folder in which to find its frozen weights.</summary>
    private SessionOptions CreateCheckOptions(Provider? provider)
    {
        var options = CreateOptions(provider);
        options.AddSessionConfigEntry(
            "session.model_external_initializers_file_folder_path",
            Path.GetDirectoryName(Path.GetFullPath(_path))!
        );
        return options;
    }

    private SessionOptions CreateOptions(Provider? provider)
    {
        // Failures arrive as exceptions; the runtime would also log each cancelled run as an error.
        var options = new SessionOptions
        {
            IntraOpNumThreads = _threads,
            LogSeverityLevel = OrtLoggingLevel.ORT_LOGGING_LEVEL_FATAL,
            // A memory pattern is one more block for each distinct batch shape.
            EnableMemoryPattern = false,
        };
        try
        {
            options.AddSessionConfigEntry("session.force_spinning_stop", "1");
            provider?.AppendTo(options);
            return options;
        }
        catch
        {
            options.Dispose();
            throw;
        }
    }
}
