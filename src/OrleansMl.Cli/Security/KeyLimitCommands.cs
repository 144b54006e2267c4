using System.CommandLine;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Limits;
using OrleansMl.Core.Documents;

namespace OrleansMl.Cli.Security;

/// <summary><c>oml key limit</c> and <c>oml key usage</c>.</summary>
internal static class KeyLimitCommands
{
    public static Command Limit()
    {
        var command = new Command(
            "limit",
            "Replace a key's cluster-wide rate limits and quotas. Any limit that you omit is removed."
        );
        var id = KeyCommand.Id(command);
        var requests = command.Option<double?>("--requests-per-second", "Requests per second.");
        var requestBurst = command.Option<double?>("--request-burst", "Burst size in requests.");
        var rows = command.Option<double?>("--rows-per-second", "Predicted rows per second.");
        var rowBurst = command.Option<double?>("--row-burst", "Burst size in rows.");
        var bytes = command.Option<double?>(
            "--bytes-per-second",
            "Maximum bytes per second that the key may send in request bodies."
        );
        var byteBurst = command.Option<double?>("--byte-burst", "Burst size in bytes.");
        var concurrent = command.Option<int?>("--concurrent", "Maximum concurrent requests.");
        var requestsPerDay = command.Option<long?>("--requests-per-day", "Requests per day (UTC).");
        var requestsPerMonth = command.Option<long?>(
            "--requests-per-month",
            "Requests per month (UTC)."
        );
        var rowsPerDay = command.Option<long?>("--rows-per-day", "Rows per day (UTC).");
        var rowsPerMonth = command.Option<long?>("--rows-per-month", "Rows per month (UTC).");
        var low = command.Option<bool>(
            "--low-priority",
            "When the gateway is near capacity, reject this key's requests before those of normal-priority keys."
        );
        var none = command.Option<bool>(
            "--default",
            "Reset the key's limits to the cluster default. Do not combine this option with options that set a limit."
        );
        command.Examples(
            "oml key limit 4f7k2m9x --requests-per-second 50 --request-burst 200",
            "oml key limit 4f7k2m9x --requests-per-month 1000000 --concurrent 16",
            "oml key limit 4f7k2m9x --default"
        );
        return command.Runs(async session =>
        {
            var limits = new LimitPolicy
            {
                RequestsPerSecond = session.Get(requests),
                RequestBurst = session.Get(requestBurst),
                RowsPerSecond = session.Get(rows),
                RowBurst = session.Get(rowBurst),
                BytesPerSecond = session.Get(bytes),
                ByteBurst = session.Get(byteBurst),
                ConcurrentRequests = session.Get(concurrent),
                RequestsPerDay = session.Get(requestsPerDay),
                RequestsPerMonth = session.Get(requestsPerMonth),
                RowsPerDay = session.Get(rowsPerDay),
                RowsPerMonth = session.Get(rowsPerMonth),
                LowPriority = session.Get(low),
            };
            if (session.Get(none) && limits != new LimitPolicy())
                throw new InvalidInputException(
                    "--default removes all of the key's limits, so it cannot be combined with options that set a limit."
                );

            var response = await session.Client.Keys.SetLimitsAsync(
                session.Get(id),
                session.Get(none) ? null : limits,
                session.Stopping
            );
            session.Result(response, () =>
            {
                session.Line(
                    $"key {response.Key.Id} ({response.Key.Name}): {(response.Key.Limits is { } limits ? Text(limits) : "the cluster's default")}"
                );
                KeyCommand.ShowSilos(session, response);
            });
        });
    }

    public static Command Usage()
    {
        var command = new Command(
            "usage",
            "Show a key's usage today and this month, and its remaining quota."
        );
        var id = command.Argument<string?>(
            "ID",
            "The key's ID. Default: the caller's key.",
            arity: ArgumentArity.ZeroOrOne
        );
        command.Examples("oml key usage 4f7k2m9x", "oml key usage --json");
        return command.Shows(
            session => session.Client.Keys.UsageAsync(session.Get(id), session.Stopping),
            Show
        );
    }

    private static void Show(CliSession session, UsageResponse usage)
    {
        session.Line(
            $"{usage.Subject}: {(usage.Limits is { } limits ? Text(limits) : "no limits, usage is not tracked")}{(usage.IsDefault ? " (the cluster's default)" : "")}"
        );
        session.Table(
            ["", "requests", "remaining", "rows", "remaining", "bytes", "rejected"],
            [
                Row(
                    $"{usage.Day:yyyy-MM-dd}",
                    usage.Today,
                    usage.Remaining.RequestsToday,
                    usage.Remaining.RowsToday
                ),
                Row(
                    $"{usage.Day:yyyy-MM}",
                    usage.Month,
                    usage.Remaining.RequestsThisMonth,
                    usage.Remaining.RowsThisMonth
                ),
            ]
        );
        if (usage.ReservedRequests + usage.ReservedRows > 0)
            session.Note(
                $"silos have reserved an additional {TextFormat.Count(usage.ReservedRequests)} requests and {TextFormat.Count(usage.ReservedRows)} rows"
            );
    }

    private static IReadOnlyList<string> Row(
        string period,
        UsageCounts counts,
        long? requestsLeft,
        long? rowsLeft
    ) =>
        [
            period,
            TextFormat.Count(counts.Requests),
            requestsLeft is { } requests ? TextFormat.Count(requests) : "",
            TextFormat.Count(counts.Rows),
            rowsLeft is { } rows ? TextFormat.Count(rows) : "",
            ByteSize.Format(counts.Bytes),
            TextFormat.Count(counts.Refused),
        ];

    private static string Text(LimitPolicy limits)
    {
        List<string> parts = [];
        Add(limits.RequestsPerSecond, "requests/s", limits.RequestBurst);
        Add(limits.RowsPerSecond, "rows/s", limits.RowBurst);
        Add(limits.BytesPerSecond, "bytes/s", limits.ByteBurst);
        Add(limits.ConcurrentRequests, "concurrent requests", null);
        Add(limits.RequestsPerDay, "requests/day", null);
        Add(limits.RequestsPerMonth, "requests/month", null);
        Add(limits.RowsPerDay, "rows/day", null);
        Add(limits.RowsPerMonth, "rows/month", null);
        if (limits.LowPriority)
            parts.Add("low priority");
        return parts.Count == 0 ? "no limits, usage is tracked" : string.Join(", ", parts);

        void Add(double? value, string unit, double? burst)
        {
            if (value is { } of)
                parts.Add(
                    $"{TextFormat.Number(of)} {unit}{(burst is { } b ? $" (burst {TextFormat.Number(b)})" : "")}"
                );
        }
    }
}
