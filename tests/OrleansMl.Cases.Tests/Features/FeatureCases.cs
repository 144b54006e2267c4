using System.Net.Http.Json;
using System.Text.Json;

namespace OrleansMl.Cases.Tests.Features;

public abstract class FeatureCases(CasesSilo silo)
{
    protected static CancellationToken Token => TestContext.Current.CancellationToken;

    protected CasesSilo Silo => silo;

    protected async Task SaveAsync(string view, string document)
    {
        (
            await silo.Oml(
                "feature-view",
                "create",
                view,
                await WriteAsync($"{view}-view.yaml", document)
            )
        ).Done();
        (await silo.Oml("feature-view", "publish", view)).Done();
    }

    protected async Task ImportAsync(string name, params string[] lines) =>
        (
            await silo.Oml(
                "dataset",
                "import",
                name,
                await WriteAsync($"{name}.csv", string.Join('\n', lines) + '\n'),
                "--validation",
                "0",
                "--test",
                "0"
            )
        ).Done();

    /// <summary>Imports a case's table and saves its view, both under another name than the case uses.</summary>
    protected async Task SaveCaseAsync(string name, string table, string view, string caseName)
    {
        (await silo.Oml("dataset", "import", name, CasesSilo.File(table))).Done();
        await SaveAsync(name, await ReadCaseAsync(view, caseName, name));
    }

    protected static async Task<string> ReadCaseAsync(string file, string caseName, string name) =>
        (await File.ReadAllTextAsync(CasesSilo.File(file), Token)).Replace(
            caseName,
            name,
            StringComparison.Ordinal
        );

    /// <summary>Reads a key's features as JSON values with spaces between them.</summary>
    protected async Task<string> ReadAsync(string view, params string[] arguments)
    {
        var read = (await silo.Oml(["feature-view", "read", view, .. arguments, "--json"]))
            .Done()
            .Json;
        var features = read.GetProperty("rows")[0].EnumerateObject();
        return string.Join(' ', features.Select(feature => feature.Value.GetRawText()));
    }

    protected static async Task<T> UntilAsync<T>(Func<Task<T>> look, Func<T, bool> isThere)
    {
        for (var i = 0; ; i++)
        {
            var seen = await look();
            if (isThere(seen))
                return seen;
            Assert.True(i < 300, $"still {seen}");
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, Token);
        }
    }

    protected async Task<string> WriteAsync(string name, string text)
    {
        var path = silo.Scratch(name);
        await File.WriteAllTextAsync(path, text, Token);
        return path;
    }

    protected async Task<JsonElement> PostAsync(string path, object body)
    {
        var response = await silo.Http.PostAsJsonAsync(path, body, Token);
        var text = await response.Content.ReadAsStringAsync(Token);
        Assert.True(response.IsSuccessStatusCode, text);
        return JsonSerializer.Deserialize<JsonElement>(text);
    }
}
