using System.Data.Common;
using Orleans.Storage;

namespace OrleansMl.Storage.Operations;

/// <summary>Supplies <c>options.Invariant</c> and <c>options.DataSource</c> for Orleans' ADO.NET clustering, persistence and reminders.</summary>
public interface IOrleansDatabase
{
    /// <summary>The provider's name as Orleans knows it.</summary>
    string Invariant { get; }

    /// <summary>Opens connections, retrying through brief outages. Owned by the container.</summary>
    DbDataSource DataSource { get; }

    /// <summary>Like <see cref="DataSource"/>, but with connections that are reserved, so that a busy silo can still mark itself alive and vote.</summary>
    DbDataSource MembershipDataSource { get; }

    /// <summary>Wraps Orleans' ADO.NET grain storage so that the writes of concurrent grains are committed together. The rows stay the same.</summary>
    IVersionedGrainStorage GroupWrites(
        IGrainStorage provider,
        IGrainStorageSerializer serializer,
        string serviceId
    );

    /// <summary>Runs a provider's write through <see cref="DataSource"/>, and fails unless a synchronous replica has confirmed it.</summary>
    Task<T> ConfirmAsync<T>(Func<Task<T>> write);

    /// <summary>Adds a row to Orleans' reminder table, committed together with concurrent writes.</summary>
    /// <returns>The row's ETag; null if the reminder exists or the write failed, in which case Orleans' provider must write it.</returns>
    Task<string?> TryAddReminderAsync(
        string serviceId,
        GrainId grain,
        string name,
        DateTime start,
        TimeSpan period
    );
}
