namespace OrleansMl.Silo.Tests.Security.Leaks;

/// <summary>What the requests of one key have changed, and have read apart from the marks that it may read.</summary>
internal sealed class Findings(Mark[] mayRead)
{
    public bool HasLeak => Reads.Count + Changes.Count > 0;

    public List<(Mark Mark, Endpoint Endpoint, Request Request)> Reads { get; } = [];

    public List<(string Probe, string Cause)> Changes { get; } = [];

    public HashSet<string> Accepted { get; } = [];

    /// <summary>The first rejection of each endpoint.</summary>
    public Dictionary<string, string> Rejections { get; } = [];

    public void Add(Endpoint endpoint, Request request, Response response)
    {
        Reads.AddRange(
            Marks.In(response.Bytes).Except(mayRead).Select(mark => (mark, endpoint, request))
        );

        if (response.IsAccepted)
            Accepted.Add(endpoint.Name);
        else if (!Rejections.ContainsKey(endpoint.Name))
            Rejections[endpoint.Name] = $"{request} => {response}";
    }

    /// <summary>Returns a line for each endpoint that returned a forbidden mark or changed something.</summary>
    public IEnumerable<string> Describe() =>
        Reads
            .GroupBy(read => read.Endpoint.Name)
            .Select(reads =>
                $"reads {string.Join(", ", reads.Select(read => read.Mark).Distinct())} with {reads.Key}, as in {reads.First().Request}"
            )
            .Concat(
                Changes
                    .GroupBy(change => change.Cause)
                    .Select(changes =>
                        $"changes {string.Join(", ", changes.Select(change => change.Probe))} with {changes.Key}"
                    )
            );
}
