namespace OrleansMl.Silo.Tests.Security.Leaks;

/// <summary>Sends the requests of all endpoints with one key after another. <c>own</c> is the name of the key's own resources.</summary>
internal sealed class Sweep(IReadOnlyList<Endpoint> endpoints, Victim victim, Sender root)
{
    private int _names;

    public int EndpointCount => endpoints.Count;

    /// <summary>Sends every read at the victim.</summary>
    public async Task<Findings> ReadAsync(Sender sender, string own)
    {
        var found = new Findings(mayRead: []);
        foreach (var endpoint in endpoints.Where(endpoint => endpoint.IsRead))
            await SendAsync(sender, endpoint, endpoint.Templates, own, victim.Names, found);
        return found;
    }

    /// <summary>Sends every request at the victim, and then reads whatever the requests have created, such as views and scored rows.</summary>
    /// <param name="only">The name of the only endpoint for the first step.</param>
    public async Task<Findings> IntrudeAsync(
        Sender sender,
        string own,
        Mark[] mayRead,
        string? only = null
    )
    {
        var found = new Findings(mayRead);
        await Resources.WaitForTasksAsync(root);
        var existing = await Resources.ListAsync(root);
        var state = await victim.ProbeAsync();
        foreach (var endpoint in endpoints.Where(endpoint => only is null || endpoint.Name == only))
        {
            if (
                await SendAsync(sender, endpoint, endpoint.Templates, own, victim.Names, found)
                && !endpoint.IsRead
            )
                await CompareAsync(endpoint.Name);
        }
        await Resources.WaitForTasksAsync(root);
        await CompareAsync("a read, a rejected request or a task");

        var created = (await Resources.ListAsync(root))
            .Where(resource => resource.Name == own || !existing.Contains(resource))
            .ToLookup(resource => resource.Kind, resource => resource.Name);
        foreach (
            var endpoint in endpoints.Where(endpoint =>
                endpoint is { IsRead: true, Protocol: not Protocol.Console }
            )
        )
            await SendAsync(
                sender,
                endpoint,
                endpoint.Templates.Where(template =>
                    template is { HasSlot: true, HasDocument: false }
                ),
                own,
                created,
                found
            );
        return found;

        async Task CompareAsync(string cause)
        {
            var before = state;
            state = await victim.ProbeAsync();
            found.Changes.AddRange(
                victim
                    .Probes.Where(probe => state[probe] != before[probe])
                    .Select(probe => (probe, cause))
            );
        }
    }

    /// <summary>Sends every change at the victim.</summary>
    public async Task<Findings> DestroyAsync(Sender sender, string own)
    {
        var found = new Findings(mayRead: []);
        var before = await victim.ProbeAsync();
        foreach (var endpoint in endpoints.Where(endpoint => !endpoint.IsRead))
        {
            // One accepted request shows that an endpoint's requests are valid. The deletions reach every probe.
            var stopsAtFirst = !endpoint.Name.Contains(
                "delete",
                StringComparison.OrdinalIgnoreCase
            );
            await SendAsync(
                sender,
                endpoint,
                endpoint.Templates,
                own,
                victim.Names,
                found,
                stopsAtFirst
            );
        }

        var after = await victim.ProbeAsync();
        found.Changes.AddRange(
            victim.Probes.Where(probe => after[probe] != before[probe]).Select(probe => (probe, ""))
        );
        return found;
    }

    /// <summary>Lists the endpoints that accepted no request, each with a rejection.</summary>
    public List<string> DescribeRejected(params Findings[] passes) =>
        [
            .. endpoints
                .Where(endpoint => !passes.Any(pass => pass.Accepted.Contains(endpoint.Name)))
                .Select(endpoint =>
                    $"{endpoint.Name}: {passes.Select(pass => pass.Rejections.GetValueOrDefault(endpoint.Name)).FirstOrDefault(text => text is not null)}"
                ),
        ];

    /// <summary>Returns whether the endpoint accepted any request.</summary>
    private async Task<bool> SendAsync(
        Sender sender,
        Endpoint endpoint,
        IEnumerable<Request> templates,
        string own,
        ILookup<string, string> targets,
        Findings found,
        bool stopsAtFirst = false
    )
    {
        var isAccepted = false;
        foreach (var template in templates)
        {
            foreach (var request in template.Expand(targets, own, () => $"{own}-{++_names}"))
            {
                var response = await sender.SendAsync(endpoint, request);
                found.Add(endpoint, request, response);
                isAccepted |= response.IsAccepted;
                if (isAccepted && stopsAtFirst)
                    return true;

                // An accepted document may start a task. Once a leak is found, more of them would only take long.
                if (response.IsAccepted && template.HasDocument && found.HasLeak)
                    break;
            }
        }
        return isAccepted;
    }
}
