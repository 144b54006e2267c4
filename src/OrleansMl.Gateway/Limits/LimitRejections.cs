using OrleansMl.Contracts;
using OrleansMl.Core.Limits;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Serving;
using OrleansMl.Services.Limits;

namespace OrleansMl.Gateway.Limits;

/// <summary>Creates the errors for exceeded limits.</summary>
internal static class LimitRejections
{
    private const int RequestTooLarge = 413;

    public static Exception Of(LimitedSubject subject, LimitVerdict verdict, LimitMetrics metrics)
    {
        metrics.Rejected(CauseOf(verdict));
        var limits = subject.Policy;
        var who = subject.Name.Replace('/', ' ');
        var wait = $"Try again in {Seconds(verdict.RetryAfter):0.###} s.";
        return verdict.Cause switch
        {
            LimitCause.TooManyRows => new InvalidInputException(
                $"The request has too many rows. The limit for {who} is {subject.RowBurst:0.#} rows per request. Send the rows in smaller requests."
            ),
            LimitCause.TooManyBytes => new RequestException(
                RequestTooLarge,
                ErrorCodes.BodyTooLarge,
                $"The request body is too large. The limit for {who} is {subject.ByteBurst:0.#} bytes per request. Send the data in smaller requests."
            ),
            LimitCause.Exhausted => RequestException.Limited(
                ErrorCodes.QuotaExceeded,
                $"The quota {verdict.Quota} for {who} is exhausted ({QuotaOf(limits, verdict.Quota)}). It resets in {Seconds(verdict.RetryAfter):0} s.",
                verdict.RetryAfter
            ),
            LimitCause.Rows => RequestException.Limited(
                ErrorCodes.RateLimited,
                $"The limit of {limits.RowsPerSecond} rows per second for {who} has been reached. {wait}",
                verdict.RetryAfter
            ),
            LimitCause.Bytes => RequestException.Limited(
                ErrorCodes.RateLimited,
                $"The limit of {limits.BytesPerSecond} bytes per second for {who} has been reached. {wait}",
                verdict.RetryAfter
            ),
            LimitCause.Concurrent => RequestException.Limited(
                ErrorCodes.RateLimited,
                $"The limit of {limits.ConcurrentRequests} concurrent requests for {who} has been reached. Wait for responses before sending more.",
                verdict.RetryAfter
            ),
            _ => RequestException.Limited(
                ErrorCodes.RateLimited,
                $"The limit of {limits.RequestsPerSecond} requests per second for {who} has been reached. {wait}",
                verdict.RetryAfter
            ),
        };
    }

    private static string CauseOf(LimitVerdict verdict) =>
        verdict.Cause switch
        {
            LimitCause.Exhausted => "quota",
            LimitCause.Rows or LimitCause.TooManyRows => "rows",
            LimitCause.Bytes or LimitCause.TooManyBytes => "bytes",
            LimitCause.Concurrent => "concurrent",
            _ => "requests",
        };

    private static long? QuotaOf(Contracts.Serving.Limits.LimitPolicy limits, string name) =>
        name switch
        {
            "requestsPerDay" => limits.RequestsPerDay,
            "requestsPerMonth" => limits.RequestsPerMonth,
            "rowsPerDay" => limits.RowsPerDay,
            _ => limits.RowsPerMonth,
        };

    private static double Seconds(TimeSpan wait) => wait.TotalSeconds;
}
