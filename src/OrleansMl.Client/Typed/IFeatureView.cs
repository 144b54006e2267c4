using OrleansMl.Contracts;

namespace OrleansMl.Client.Typed;

/// <summary>A feature view that is read and written with your class. Thread-safe.</summary>
/// <typeparam name="TRow">Your class, with a property for each of the view's keys.</typeparam>
public interface IFeatureView<TRow>
{
    /// <summary>Returns a copy of a row, in which each property that is named like a feature has that feature's current value.</summary>
    /// <exception cref="InvalidInputException">The class lacks a key or all features, or a value does not fit its property.</exception>
    /// <exception cref="OrleansMlException">The view does not exist or is not published, or the cluster did not respond.</exception>
    Task<TRow> ReadAsync(TRow row, CancellationToken cancellationToken = default);

    /// <summary>Publishes a row to the topic that the view is computed from. Reads include it after the view's next update.</summary>
    /// <param name="row">The event.</param>
    /// <param name="id">An event whose ID is already in the topic is not added again. Default: a new ID.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidInputException">The view's source is not a topic, or the class lacks a key.</exception>
    /// <exception cref="OrleansMlException">The view does not exist, or the cluster did not respond.</exception>
    Task PushAsync(TRow row, string? id = null, CancellationToken cancellationToken = default);
}
