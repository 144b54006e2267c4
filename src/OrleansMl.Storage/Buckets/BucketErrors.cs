using OrleansMl.Contracts;
using static System.FormattableString;

namespace OrleansMl.Storage.Buckets;

/// <summary>
/// The errors of a bucket's connection. The libraries' messages quote addresses and access key IDs, so only error codes are passed on.
/// An outage is not an <see cref="UnavailableException"/>, which clients would retry for minutes before they show it.
/// </summary>
internal static class BucketErrors
{
    public static Exception Changed(string failure) =>
        new UnavailableException(
            $"{failure}: the object was changed or deleted during the import. Try again."
        );

    /// <param name="settings">What an administrator should check if the server rejected the request.</param>
    public static Exception FromStatus(string failure, int status, string? code, string settings) =>
        status is < 500 and not 429 && code is not "RequestTimeout"
            ? new InvalidInputException(
                Invariant(
                    $"{failure}: the server returned {status} {code}. Ask an administrator to check the connection's {settings}."
                )
            )
            : new ConflictException(Invariant($"{failure}: the server returned {status} {code}."));

    public static Exception Unreachable(string failure, Exception error) =>
        new ConflictException(
            $"{failure}: the server is unreachable or sent no valid response ({(error as HttpRequestException)?.HttpRequestError.ToString() ?? error.GetType().Name})."
        );
}
