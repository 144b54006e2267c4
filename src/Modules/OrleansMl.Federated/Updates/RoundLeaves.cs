using System.Globalization;

namespace OrleansMl.Federated.Updates;

/// <summary>Builds leaf grain keys and assigns devices to leaves.</summary>
internal static class RoundLeaves
{
    /// <summary>The key of a leaf's grain: job, round and leaf.</summary>
    public static string Key(string job, int round, int leaf) =>
        string.Create(CultureInfo.InvariantCulture, $"{job}/{round}/{leaf}");

    /// <summary>Parses a leaf key.</summary>
    /// <exception cref="ArgumentException">The key is invalid.</exception>
    public static (string Job, int Round, int Leaf) Parse(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        var parts = key.Split('/');
        return
            parts is [{ Length: > 0 } job, var round, var leaf]
            && int.TryParse(round, NumberStyles.None, CultureInfo.InvariantCulture, out var r)
            && int.TryParse(leaf, NumberStyles.None, CultureInfo.InvariantCulture, out var l)
            ? (job, r, l)
            : throw new ArgumentException(
                $"Expected an aggregator key of the form JOB/ROUND/INDEX, such as 'job/3/0', got '{key}'.",
                nameof(key)
            );
    }

    /// <summary>Returns a device's zero-based leaf. The mapping is stable, so retries reach the same leaf.</summary>
    /// <param name="device">The device's number, from 1.</param>
    /// <param name="leaves">The round's leaves, 1 or more.</param>
    public static int Of(long device, int leaves) => (int)(device % leaves);
}
