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
        var hash = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(message.Key ?? message.Id));
        return (int)(hash % (uint)partitions);
    }
}
