using OrleansMl.Core.Averaging;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Federated.Core.Rounds.Clusters;

/// <summary>
/// Determines which of a job's models an update changes, and averages each model over its own devices (Ghosh et al. 2020, "An Efficient
/// Framework for Clustered Federated Learning", Algorithm 1 with model averaging).
/// </summary>
public static class ClusterShares
{
    /// <summary>Returns the model that an update changes, or null if it changes none.</summary>
    /// <param name="update">A finite update with the tensors of all models.</param>
    /// <param name="clusters">The number of models.</param>
    /// <exception cref="InvalidDataException">The update changes several models; a device may affect only the one it chose.</exception>
    public static int? FindChosen(UpdateFile update, int clusters)
    {
        ArgumentNullException.ThrowIfNull(update);
        int? chosen = null;
        for (var cluster = 0; cluster < clusters; cluster++)
            if (Changes(update, cluster, update.Layout.Elements / clusters))
                chosen = chosen is { } other
                    ? throw new InvalidDataException(
                        $"The update changes the weights of both model {other} and model {cluster}. An update may change only one of the job's models; the weight changes for all other models must be zero."
                    )
                    : cluster;
        return chosen;
    }

    /// <summary>Rescales a window of the mean over all devices to the mean over the devices that chose each model. A model that no device chose is unchanged.</summary>
    /// <param name="offset">The window's offset within the tensors of all models.</param>
    /// <param name="elements">The total element count of all models.</param>
    /// <param name="shares">Each model's fraction of the round's total weight.</param>
    internal static void Divide(
        Span<double> delta,
        long offset,
        long elements,
        IReadOnlyList<double> shares
    )
    {
        var each = elements / shares.Count;
        while (delta.Length > 0)
        {
            var cluster = (int)(offset / each);
            var part = delta[..(int)Math.Min(delta.Length, ((cluster + 1) * each) - offset)];
            if (shares[cluster] > 0)
                for (var i = 0; i < part.Length; i++)
                    part[i] /= shares[cluster];
            else
                part.Clear();
            delta = delta[part.Length..];
            offset += part.Length;
        }
    }

    private static bool Changes(UpdateFile update, int cluster, long elements)
    {
        if (update.TryGetFloats(0, out var all))
            return all.Span.Slice((int)(cluster * elements), (int)elements).ContainsAnyExcept(0f);
        var values = new float[Math.Min(RoundWindow.Elements, elements)];
        for (long window = 0; window < RoundWindow.Count(elements); window++)
        {
            var (offset, count) = RoundWindow.At(window, elements);
            update.Read(0, (cluster * elements) + offset, values.AsSpan(0, count));
            if (values.AsSpan(0, count).ContainsAnyExcept(0f))
                return true;
        }
        return false;
    }
}
