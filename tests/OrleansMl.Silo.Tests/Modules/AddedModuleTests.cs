using System.Net.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Work;
using OrleansMl.Hosting;
using OrleansMl.Hosting.Operations;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Work;
using OrleansMl.Silo.Tests.Modules.Notes;
using OrleansMl.Silo.Tests.Serving;

namespace OrleansMl.Silo.Tests.Modules;

public sealed class AddedModuleTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task One_line_adds_a_task_type_a_route_an_option_a_deletion_rule_and_an_erasure_step()
    {
        await using var silo = await InProcessSilo.StartAsync(
            ["--OrleansMl:Notes:Signature=Ann"],
            Cancel,
            models: [],
            modules: ProductModules.All.AddNotes()
        );
        using var http = new HttpClient { BaseAddress = silo.Http };
        var grains = silo.Services.GetRequiredService<IGrainFactory>();

        (
            await http.PostAsJsonAsync("/api/v1/projects", new { name = "shop" }, Cancel)
        ).EnsureSuccessStatusCode();
        foreach (
            var (id, text) in new[]
            {
                ("a", "Call bo@example.org"),
                ("shop.b", "Retrain"),
                ("c", "Rest"),
            }
        )
            await AwaitedWork.DoAsync(
                grains.GetGrain<IWorkGrain>(id),
                new()
                {
                    Kind = "write-note",
                    Document = $"text: {text}",
                    SubmittedBy = "test",
                },
                TimeProvider.System,
                Cancel
            );
        Assert.Equal("Retrain Ann", (await ListAsync())["shop.b"]);

        await silo
            .Services.GetRequiredService<IDeletions>()
            .DeleteAsync(
                new(DeletionKinds.Project, "shop"),
                new() { Force = true, Purge = true },
                "test",
                Cancel
            );
        Assert.Equal(["a", "c"], (await ListAsync()).Keys.Order());

        var ml = OrleansMlContext.OverGrains(grains);
        var receipt = await ml.EraseAsync(
            (Person person) => person.Email,
            "bo@example.org",
            null,
            Cancel
        );
        while (receipt.FinishedAt is null)
            receipt = await ml.EraseAsync(
                (Person person) => person.Email,
                "bo@example.org",
                new() { Id = receipt.Id },
                Cancel
            );
        Assert.Contains(receipt.Erased, place => place is { Kind: "note", Name: "a" });
        Assert.Equal(["c"], (await ListAsync()).Keys);

        async Task<Dictionary<string, string>> ListAsync() =>
            (await http.GetFromJsonAsync<Dictionary<string, string>>("/api/v1/notes", Cancel))!;
    }

    [Fact]
    public async Task A_modules_section_is_unknown_without_it_and_checked_with_it()
    {
        string[] line = ["--OrleansMl:Notes:Signatur=Ann"];

        var without = await Assert.ThrowsAsync<ConfigurationException>(() =>
            InProcessSilo.StartAsync(line, Cancel)
        );
        var with = await Assert.ThrowsAsync<ConfigurationException>(() =>
            InProcessSilo.StartAsync(line, Cancel, modules: ProductModules.All.AddNotes())
        );

        Assert.Contains("OrleansMl:Notes: unknown", without.Message);
        Assert.Contains("did you mean Signature?", with.Message);
    }

    private sealed record Person(string Email);
}
