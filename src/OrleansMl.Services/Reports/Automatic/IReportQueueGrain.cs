using OrleansMl.Contracts.Models;

namespace OrleansMl.Services.Reports.Automatic;

/// <summary>
/// The cluster's new versions that wait for their automatic report or their deferred promotion. Automatic reports are no tasks,
/// so they take no slot, count towards no quota and do not fill the task list.
/// </summary>
[Alias("oml.IReportQueueGrain")]
internal interface IReportQueueGrain : IGrainWithStringKey
{
    /// <summary>The key of the only grain.</summary>
    const string Key = "cluster";

    /// <summary>Queues versions. If too many wait, the oldest are dropped.</summary>
    [Alias("Add")]
    Task AddAsync(ModelVersionId[] versions, CancellationToken cancellationToken);

    /// <summary>Leases the oldest version that no silo works on; null if there is none.</summary>
    [Alias("Take")]
    Task<ModelVersionId?> TakeAsync(CancellationToken cancellationToken);

    /// <summary>Removes a version from the queue.</summary>
    [Alias("Complete")]
    Task CompleteAsync(ModelVersionId version, CancellationToken cancellationToken);

    /// <summary>Stores a promotion until its task is submitted; repeating the call has no effect.</summary>
    [Alias("AddPromotion")]
    Task AddPromotionAsync(DeferredPromotion promotion, CancellationToken cancellationToken);

    /// <summary>Lists the promotions whose tasks are still to be submitted.</summary>
    [Alias("ListPromotions")]
    Task<DeferredPromotion[]> ListPromotionsAsync(CancellationToken cancellationToken);

    /// <summary>Removes a promotion, by its task's ID.</summary>
    [Alias("RemovePromotion")]
    Task RemovePromotionAsync(string task, CancellationToken cancellationToken);
}
