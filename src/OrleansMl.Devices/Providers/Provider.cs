using System.Globalization;
using System.Numerics.Tensors;
using System.Text.Json;
using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Devices.Providers;

/// <summary>Decides whether a device may use the execution provider that its app requested. A fallback lasts as long as the device.</summary>
internal sealed class Provider(Action<SessionOptions> append)
{
    private const double Tolerance = 1e-3;

    // A gradient that is zero in theory, such as that of a bias before a normalization, consists of rounding errors.
    private const double NegligibleFraction = 0.01;
    private const double NegligibleNorm = 1e-3;

    private volatile ProviderStatus _status = new();

    /// <summary>Held during any use of a provider. WebGPU's sessions share one context, and concurrent use can crash the process.</summary>
    public static Lock Gate { get; } = new();

    public ProviderStatus Status => _status;

    /// <summary>For the path of each graph that passed its check, the outputs that have only been zero. Guarded by <see cref="Gate"/>.</summary>
    public Dictionary<string, HashSet<string>> Unchecked { get; } = new(StringComparer.Ordinal);

    public bool IsUsable => _status.FallbackReason is null;

    /// <summary>Returns the provider other than the CPU that ran the most nodes in a profile.</summary>
    /// <exception cref="NotSupportedException">The CPU ran all nodes.</exception>
    public static string ReadName(string profilePath)
    {
        using var file = File.OpenRead(profilePath);
        using var profile = JsonDocument.Parse(file);
        return profile
            .RootElement.EnumerateArray()
            .Select(entry =>
                entry.TryGetProperty("args", out var arguments)
                && arguments.TryGetProperty("provider", out var provider)
                    ? provider.GetString()
                    : null
            )
            .Where(name => name is not (null or "" or ProviderStatus.Cpu))
            .GroupBy(name => name, StringComparer.Ordinal)
            .MaxBy(nodes => nodes.Count())
            ?.Key
            ?? throw new NotSupportedException("it ran none of the graph's operators");
    }

    public void AppendTo(SessionOptions options) => append(options);

    /// <summary>Accepts the provider if each of its outputs agrees with the CPU's, relative to its L2 norm.</summary>
    /// <exception cref="NotSupportedException">An output differs.</exception>
    public void Approve(
        string provider,
        IReadOnlyDictionary<string, float[]> expected,
        IReadOnlyDictionary<string, float[]> actual
    )
    {
        var largest = expected.Max(output =>
            output.Key.StartsWith(DeviceManifest.GradientPrefix, StringComparison.Ordinal)
                ? TensorPrimitives.Norm(output.Value)
                : 0
        );
        var floor = Math.Max(NegligibleFraction * largest, NegligibleNorm);
        var difference = expected.Max(output =>
            Compare(output.Key, output.Value, actual[output.Key], floor)
        );
        _status = new ProviderStatus
        {
            Name = provider,
            Difference = Math.Max(difference, _status.Difference ?? 0),
        };
    }

    public void FallBack(Exception cause) =>
        _status = new ProviderStatus
        {
            FallbackReason =
                $"The device trains on the CPU instead of the requested provider: {cause.Message}",
        };

    private static double Compare(string name, float[] expected, float[] actual, double floor)
    {
        var size = TensorPrimitives.Norm(expected);
        if (!float.IsFinite(size))
            throw new NotSupportedException(
                $"it cannot be checked, because '{name}' is not finite on the CPU"
            );
        if (actual.Length != expected.Length)
            throw new NotSupportedException(
                $"'{name}' has {actual.Length} values, expected {expected.Length}"
            );

        var error =
            expected.Length == 0
                ? 0
                : TensorPrimitives.Distance(expected, actual) / Math.Max(size, floor);
        // NaN fails this comparison too.
        return error <= Tolerance
            ? error
            : throw new NotSupportedException(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"'{name}' differs from the CPU's by {error:G2}, expected at most {Tolerance}"
                )
            );
    }
}
