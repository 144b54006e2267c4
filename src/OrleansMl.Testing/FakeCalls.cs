using System.Net;
using OrleansMl.Client;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Testing;

/// <summary>Makes the calls of fakes behave like those of a cluster.</summary>
internal static class FakeCalls
{
    // As with a real model, errors are thrown when the task is awaited.
    public static async Task<T> RunAsync<T>(Func<T> call, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return await Task.FromResult(call());
    }

    public static PredictionId NewId() =>
        new(
            1,
            0,
            TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds(),
            BitConverter.ToUInt64(Guid.NewGuid().ToByteArray())
        );

    public static OrleansMlException Reject(FormattableString reason) =>
        new(
            HttpStatusCode.BadRequest,
            OrleansMlErrorCodes.InvalidInput,
            FormattableString.Invariant(reason)
        );
}
