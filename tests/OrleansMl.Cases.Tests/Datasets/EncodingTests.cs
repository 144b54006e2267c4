using System.Text;
using OrleansMl.Client;

namespace OrleansMl.Cases.Tests.Datasets;

public sealed class EncodingTests(CasesSilo silo)
{
    private static readonly string WesternFile = CasesSilo.File("data/windows-1252.csv");
    private static readonly Encoding Western = CodePagesEncodingProvider.Instance.GetEncoding(
        1252
    )!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_client_names_the_option_as_its_users_spell_it()
    {
        using var client = new OrleansMlClient(new() { Endpoints = [silo.Address] });

        var imported = await silo.Oml("dataset", "import", "unnamed-encoding", WesternFile);
        var dry = await silo.Oml("dataset", "import", "unnamed-encoding", WesternFile, "--dry-run");
        var error = await Assert.ThrowsAsync<OrleansMlException>(() =>
            client.Datasets.ImportAsync(
                "unnamed-encoding",
                [WesternFile],
                cancellationToken: Cancel
            )
        );

        Assert.Contains("--encoding", imported.Ended(2).Error);
        Assert.DoesNotContain("TableOptions", imported.Error);
        Assert.Contains("--encoding", dry.Ended(2).Error);
        Assert.Equal("invalid_encoding", error.Reason);
        Assert.Contains("TableOptions.Encoding", error.Message);
    }

    [Fact]
    public async Task Appends_use_the_encoding_that_the_dataset_was_given()
    {
        var first = await WriteAsync("cafes-1.csv", Western.GetBytes("city,n\nKöln,1\n"));
        var second = await WriteAsync("cafes-2.csv", Encoding.UTF8.GetBytes("city,n\nŁódź,2\n"));
        var third = await WriteAsync("cafes-3.csv", Western.GetBytes("city,n\nMálaga,3\n"));

        (await silo.Oml("dataset", "import", "cafes", first, "--encoding", "windows-1252")).Done();
        (await silo.Oml("dataset", "append", "cafes", second)).Done();
        (await silo.Oml("dataset", "append", "cafes", third)).Done();

        Assert.Equal(["\"Köln\",1", "\"Łódź\",2", "\"Málaga\",3"], await ExportAsync("cafes"));
    }

    [Fact]
    public async Task A_flow_names_the_encoding_once_even_if_it_replaces_the_rows()
    {
        Directory.CreateDirectory(silo.Scratch("western"));
        await WriteAsync("western/a.csv", Western.GetBytes("city,n\nKöln,1\n"));

        Assert.Contains("the option 'encoding'", (await RunAsync("western-1", "")).Ended(1).Out);
        (await RunAsync("western-2", ", encoding: windows-1252")).Done();
        await WriteAsync("western/a.csv", Western.GetBytes("city,n\nMálaga,2\n"));
        (await RunAsync("western-3", ", append: false")).Done();

        Assert.Equal(["\"Málaga\",2"], await ExportAsync("western"));

        async Task<OmlRun> RunAsync(string name, string keys)
        {
            var yaml = $$"""
                steps:
                  files: { do: import, with: { dataset: western, files: [western/*.csv]{{keys}} } }
                """;
            var path = await WriteAsync($"{name}.yaml", Encoding.UTF8.GetBytes(yaml));
            (await silo.Oml("flow", "create", name, path)).Done();
            return await silo.Oml("flow", "run", name);
        }
    }

    [Fact]
    public async Task Class_names_that_are_not_UTF_8_are_rejected()
    {
        var labels = await WriteAsync("labels.txt", Western.GetBytes("under 5 €\nchef’s choice\n"));
        var model = CasesSilo.File("onnx/thousand-classes.onnx");

        var run = await silo.Oml("model", "import", "western-labels", model, "--labels", labels);

        Assert.Contains("0x80 near byte 8 (line 1). Save it as UTF-8.", run.Ended(2).Error);
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public async Task A_flow_with_a_byte_order_mark_is_accepted_over_HTTP(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        var yaml = await File.ReadAllTextAsync(CasesSilo.File("edges/inbox.yaml"), Cancel);
        using var body = new ByteArrayContent([.. encoding.Preamble, .. encoding.GetBytes(yaml)]);
        body.Headers.ContentType = new("application/yaml");

        using var response = await silo.Http.PutAsync($"api/v1/flows/marked-{name}", body, Cancel);

        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync(Cancel));
    }

    private async Task<string> WriteAsync(string name, byte[] content)
    {
        var path = silo.Scratch(name);
        await File.WriteAllBytesAsync(path, content, Cancel);
        // A flow waits for a file that was just written to.
        File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch.AddDays(content.Length));
        return path;
    }

    private async Task<string[]> ExportAsync(string name)
    {
        var path = silo.Scratch($"{name}-export.csv");
        (await silo.Oml("dataset", "export", name, path)).Done();
        return (await File.ReadAllLinesAsync(path, Cancel))[1..];
    }
}
