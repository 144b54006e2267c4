using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Net;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Typed.Erasure;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Typed;

/// <summary>Erases people by the properties of your own classes.</summary>
[RequiresDynamicCode("Reads row types by reflection.")]
[RequiresUnreferencedCode("Reads row types by reflection.")]
public static class ErasureExtensions
{
    // Below Orleans' response timeout of 30 seconds, since a grain's own caller waits too.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(20);

    /// <summary>
    /// Erases a person from all training rows, stored predictions, windows and recommenders, and keeps their later data from being stored.
    /// It cannot be undone. The call waits up to 20 seconds, after which the erasure continues by itself; repeat the call with the receipt's
    /// <c>Id</c> in the options to wait again. Outside a silo, the caller needs the role admin.
    /// </summary>
    /// <param name="ml">The context.</param>
    /// <param name="property">The property that identifies the person. <c>CustomerId</c> also stands for <c>Customer</c>, and the reverse.</param>
    /// <param name="value">The person's identifier: a string, an integer or a Guid. A Guid is erased under any name.</param>
    /// <param name="options">Further columns and values, the project, and whether affected versions are retrained or deleted.</param>
    /// <param name="cancellationToken">Cancels the wait, but not a recorded erasure.</param>
    /// <returns>The receipt, whose <see cref="ErasureReceipt.FinishedAt"/> is null while the erasure is running.</returns>
    /// <exception cref="InvalidInputException">The value is no identifier, or the property is a plain <c>Id</c>, which other rows may share.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond, or the erasure failed.</exception>
    /// <example>
    /// <code>
    /// var receipt = await ml.EraseAsync((Order order) => order.CustomerId, customerId);
    /// </code>
    /// </example>
    public static async Task<ErasureReceipt> EraseAsync<TRow>(
        this OrleansMlContext ml,
        Expression<Func<TRow, object?>> property,
        object value,
        ErasureRequest? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(ml);
        ArgumentNullException.ThrowIfNull(value);
        var request = PersonRequests.Create(RowType.Select(property), value, options ?? new());
        var cluster = ml.Cluster;
        cluster.RequireStarted();

        using var timeout = new CancellationTokenSource(MaxWait, TimeProvider.System);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(
            timeout.Token,
            cancellationToken
        );
        var receipt = await cluster.SubmitErasureAsync(request, cancellationToken);
        try
        {
            if (
                receipt.FinishedAt is null
                && await cluster
                    .WaitForTaskAsync(receipt.Id, waiting.Token)
                    .WaitAsync(waiting.Token)
                    is { Phase: not WorkPhase.Succeeded } task
            )
                throw new OrleansMlException(
                    HttpStatusCode.OK,
                    OrleansMlErrorCodes.TaskFailed,
                    $"The erasure '{task.Id}' did not finish ({task.Error ?? "cancelled"}). Continue it with: oml task resume {task.Id}"
                );
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return receipt;
        }

        return await cluster.GetErasureAsync(receipt.Id, cancellationToken);
    }
}
