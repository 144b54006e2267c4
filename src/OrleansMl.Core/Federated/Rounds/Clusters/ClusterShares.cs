using OrleansMl.Updates.Codecs;

namespace OrleansMl.Core.Federated.Rounds.Clusters;

/// <summary>
/// Which of a job's models an update changes, and the mean over those devices alone (Ghosh et al. 2020, "An Efficient Framework for
/// Clustered Federated Learning", Algorithm 1 with model averaging).
/// </summary>
public static class ClusterShares
{
    /// <summary>The model that an update changes; null: it changes none.</summary>
    /// <param name="update">Finite, with the tensors of all models.</param>
    /// <param name="clusters">Models.</param>
    /// <exception cref="InvalidDataException">It changes more than one: a device has a say in the one that it chose alone.</exception>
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

    /// <summary>Turns a window of the mean over all devices of a round into the mean over those that chose each model. A model that nobody chose stays.</summary>
    /// <param name="delta">The window.</param>
    /// <param name="offset">Its first element in the tensors of all models.</param>
    /// <param name="elements">Of all models.</param>
    /// <param name="shares">Of the round's weight, by model.</param>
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
