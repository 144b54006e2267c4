using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Monitoring.Descriptors;
using OrleansMl.Core.Monitoring.Distance;
using OrleansMl.Core.Monitoring.Inputs;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Monitoring;

/// <summary>
/// Defines how a version's calls are counted and what they are compared with. Every silo derives the same profile from the same version,
/// dataset and policy.
/// </summary>
/// <param name="Reference">The reference dataset version, or null if there is none.</param>
/// <param name="WindowSeconds">Length of a window.</param>
/// <param name="Features">Inputs, then outputs.</param>
/// <param name="Problems">Explains which features are not monitored or not compared.</param>
/// <param name="Key">Profiles with the same key have the same bins and windows, so their counts can be added.</param>
public sealed record VersionProfile(
    ModelVersionId Version,
    DatasetVersionId? Reference,
    int WindowSeconds,
    IReadOnlyList<FeatureProfile> Features,
    IReadOnlyList<string> Problems,
    string Key
)
{
    /// <summary>The version's signature if it has packed inputs, whose columns are monitored one by one; otherwise null.</summary>
    public ModelSignature? Packed { get; init; }

    /// <summary>How rows far from the reference are detected; null if the policy does not ask for it, or if it is impossible.</summary>
    public DistancePlan? Distance { get; init; }

    /// <summary>The inputs that are checked for incidents; null if none has a history.</summary>
    public SamplePlan? Sampling { get; init; }

    /// <summary>The inputs that take image files or tokenized text. Their own features count only sizes and missing values.</summary>
    public IReadOnlyList<TensorSignature> Described { get; init; } = [];

    /// <summary>How those inputs are checked for drift.</summary>
    public IReadOnlyList<DescriptorPlan> Descriptors { get; init; } = [];

    /// <summary>The inputs of a version with a privacy guarantee, whose declared values stand in for unknown means; otherwise empty.</summary>
    public IReadOnlyList<TensorSignature> Declared { get; init; } = [];

    /// <summary>Returns a call as the payload log stores it: unpacked, and with hashes instead of image files.</summary>
    public WatchedCall ForLog(WatchedCall call, IReadOnlyList<string> excluded)
    {
        var unpacked = Unpack(call, excluded);
        return Described.Count == 0
            ? unpacked
            : unpacked with
            {
                Inputs = [.. unpacked.Inputs.Select(Replace)],
            };

        InferenceTensor Replace(InferenceTensor input)
        {
            if (
                !Described.Any(each => each.Name == input.Name && each.Kind is ColumnKind.ImageFile)
            )
                return input;

            // The log drops an excluded input by its name, but would count its bytes.
            return excluded.Contains(input.Name)
                ? ByteInputs.Sizes(input)
                : ByteInputs.Hashes(input);
        }
    }

    /// <summary>Returns a call with a tensor for each column of its packed inputs.</summary>
    /// <param name="except">Inputs to leave as they are.</param>
    public WatchedCall Unpack(WatchedCall call, IReadOnlyList<string> except)
    {
        ArgumentNullException.ThrowIfNull(call);
        if (Packed is null)
            return call;

        return call with
        {
            Inputs =
            [
                .. call.Inputs.SelectMany(input =>
                    except.Contains(input.Name) ? [input] : PackedInputs.Unpack(Packed, input)
                ),
            ],
        };
    }

    /// <summary>Returns the number of the window that contains a timestamp.</summary>
    public long WindowOf(DateTimeOffset at) => at.ToUnixTimeSeconds() / WindowSeconds;

    /// <summary>Returns a window's start time.</summary>
    public DateTimeOffset BeginOf(long window) =>
        DateTimeOffset.FromUnixTimeSeconds(window * WindowSeconds);
}
