using System.Globalization;
using OrleansMl.Contracts.History;
using OrleansMl.Core.History;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Statistics;

namespace OrleansMl.Services.History;

/// <summary>Collects the requests that this silo has served, for their models and projects.</summary>
public sealed class RequestSamples(ServingCounters counters, IProjects projects)
{
    /// <summary>Returns the requests since the previous call.</summary>
    public IReadOnlyList<HistorySample> Collect(DateTimeOffset from, DateTimeOffset to)
    {
        List<HistorySample> samples = [];
        foreach (var version in counters.All)
        {
            if (version.Collect() is not { } counts)
                continue;

            var model = version.Version.Name;
            var values = Totals(counts);
            foreach (var (bucket, count) in counts.Latencies.Index().Where(each => each.Item > 0))
                values.Count(
                    HistoryField.Latency,
                    count,
                    bucket.ToString(CultureInfo.InvariantCulture)
                );

            var sample = new HistorySample(HistoryScope.Model, model, from, to, values)
            {
                SeenAt = counts.LastAt,
            };
            samples.Add(sample);
            samples.Add(
                sample with
                {
                    Scope = HistoryScope.Project,
                    Name = projects.OwnerOf(model),
                    Values = Totals(counts),
                }
            );
        }
        return samples;
    }

    private static HistoryValues Totals(RequestCounts counts) =>
        new HistoryValues()
            .Count(HistoryField.Requests, counts.Latencies.Sum() + counts.Failed)
            .Count(HistoryField.Errors, counts.Failed)
            .Count(HistoryField.Rejections, counts.Rejected);
}
