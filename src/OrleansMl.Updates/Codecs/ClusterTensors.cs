using OrleansMl.Updates.Safetensors;
using static System.FormattableString;

namespace OrleansMl.Updates.Codecs;

/// <summary>
/// Concatenates a job's cluster models into one layout, transparently to summation, masking and noise. The first model's tensors keep their
/// names; the others are named <c>cluster/1/NAME</c> and so on.
/// </summary>
public static class ClusterTensors
{
    /// <summary>The maximum number of models per job. Each device downloads all of them.</summary>
    public const int Most = 16;

    private const string Others = "cluster/";

    /// <summary>Returns the name prefix of a model's tensors.</summary>
    /// <param name="cluster">The zero-based model index.</param>
    public static string Prefix(int cluster) =>
        cluster == 0 ? "" : Invariant($"{Others}{cluster}/");

    /// <summary>Checks whether a tensor belongs to a model other than the first.</summary>
    public static bool IsOther(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return name.StartsWith(Others, StringComparison.Ordinal);
    }

    /// <summary>Builds the combined layout by repeating one model's tensors.</summary>
    public static UpdateLayout Repeat(UpdateLayout one, int clusters)
    {
        ArgumentNullException.ThrowIfNull(one);
        return UpdateLayout.Of([
            .. Enumerable
                .Range(0, clusters)
                .SelectMany(cluster =>
                    one.Tensors.Select(t => new ParameterSpec(
                        Prefix(cluster) + t.Name,
                        t.Shape,
                        t.Trained
                    ))
                ),
        ]);
    }

    /// <summary>Extracts one model's layout, with unprefixed names, from the combined layout.</summary>
    public static UpdateLayout One(UpdateLayout all, int clusters)
    {
        ArgumentNullException.ThrowIfNull(all);
        return clusters == 1
            ? all
            : UpdateLayout.Of([.. all.Tensors.Take(all.Tensors.Count / clusters)]);
    }
}
