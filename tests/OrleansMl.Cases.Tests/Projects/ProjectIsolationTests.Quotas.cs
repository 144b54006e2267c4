using System.Net;
using static OrleansMl.Cases.Tests.Projects.ProjectsSilo;

namespace OrleansMl.Cases.Tests.Projects;

public sealed partial class ProjectIsolationTests
{
    [Fact]
    public async Task The_storage_quota_rejects_a_version_that_does_not_fit_until_space_is_freed()
    {
        (await silo.Root.OmlAsync("project create small")).Done();
        var imported = await ImportAsync(silo.Root, "small.first");
        var bytes = imported.GetProperty("bytes").GetInt64();
        Assert.Equal(bytes, await GetStoredBytesAsync());

        (await silo.Root.OmlAsync($"project quota small --storage {bytes + 1}")).Done();
        var rejected = await silo.Root.OmlAsync($"dataset import small.second {silo.Carriers}");
        Assert.Contains("was not created", rejected.Error, StringComparison.Ordinal);
        await silo.Root.FailAsync(
            HttpStatusCode.NotFound,
            "not found",
            "GET datasets/small.second"
        );

        (await silo.Root.OmlAsync($"project quota small --storage {bytes}")).Done();
        await silo.Root.FailAsync(
            HttpStatusCode.Conflict,
            "quota",
            "POST runs",
            $"{{ model: small.m, dataset: small.first, {Trees} }}"
        );
        await silo.Root.FailAsync(
            HttpStatusCode.Conflict,
            "quota",
            "POST work/search",
            "{ dataset: small.first, targets: [late] }"
        );

        await silo.Root.SucceedAsync("DELETE datasets/small.first");
        Assert.Equal(bytes, await GetStoredBytesAsync());
        (await silo.Root.OmlAsync("trash purge dataset small.first")).Done();
        Assert.Equal(0, await GetStoredBytesAsync());
        (await silo.Root.OmlAsync($"dataset import small.second {silo.Carriers}")).Done();

        async Task<long> GetStoredBytesAsync() =>
            (await silo.Root.SucceedAsync("GET projects/small"))
                .GetProperty("usage")
                .GetProperty("storedBytes")
                .GetInt64();
    }
}
