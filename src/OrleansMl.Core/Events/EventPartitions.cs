using System.IO.Hashing;
using System.Text;
using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Core.Events;

/// <summary>Maps events to partitions. The mapping must never change.</summary>
public static class EventPartitions
{
    /// <summary>Hashes the event's key, or else its ID, so that a duplicate lands in the same partition as the original.</summary>
    public static int Of(EventMessage message, int partitions)
    {
        ArgumentNullException.ThrowIfNull(message);
        return Of(message.Key ?? message.Id, partitions);
    }

    /// <summary>Returns the partition of a key.</summary>
    public static int Of(string key, int partitions) =>
        (int)(XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(key)) % (uint)partitions);
}
