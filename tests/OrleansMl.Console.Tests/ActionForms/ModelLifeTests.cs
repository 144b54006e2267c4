using Microsoft.Playwright;
using OrleansMl.Client;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.ActionForms;

/// <summary>A model's whole life in the browser. The client only creates the reader's key and checks the results.</summary>
public sealed class ModelLifeTests(Browser browser) : IAsyncLifetime
{
    private const string Model = "photos-label";

    private readonly string _folder = Directory.CreateTempSubdirectory("oml-life-").FullName;
    private readonly List<(string Address, string Values)> _forms = [];
    private readonly List<string> _commands = [];
    private HostedSilo _silo = null!;
    private OrleansMlClient _client = null!;
    private IPage _page = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ILocator Main => _page.Locator("main");

    public async ValueTask InitializeAsync()
    {
        PhotoFiles.Write(_folder);
        _silo = await HostedSilo.StartAsync(
            Path.Combine(_folder, "data"),
            "--Security:ApiKeys",
            $"root:{ApiKeyText.Digest(ConsoleWorld.Key)}"
        );
        _client = new(
            new OrleansMlClientOptions { Endpoints = [new(_silo.Url)], ApiKey = ConsoleWorld.Key }
        );
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _silo.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Photos_become_a_promoted_and_monitored_model_and_are_erased_but_not_with_a_readers_key()
    {
        await using var tab = await browser.OpenAsync(_silo.Url);
        _page = tab.Page;
        await tab.SignInAsync(ConsoleWorld.Key, "/console/models");

        await ImportEncodersAsync();
        await ImportPhotosAsync();
        await TrainAsync();
        await FindMislabeledPhotosAsync();
        await PromoteAndMonitorAsync();
        await RunCanaryAsync();
        await EraseAsync();

        Assert.Empty(tab.Sins);
        await AssertReaderCanDoNothingAsync();
    }

    private async Task ImportEncodersAsync()
    {
        await FollowAsync("Import a model…");
        await _page
            .GetByLabel("Hugging Face folder")
            .SetInputFilesAsync(Path.Combine(_folder, "vision"));
        await _page.GetByLabel("Model name").FillAsync("vision");
        await SubmitAsync("Import the model", "oml model import vision vision");
        await Expect(_page).ToHaveTitleAsync("vision@1 · OrleansMl");

        // The API's rejection of the upload appears in the form, which keeps its files.
        await _page.GotoAsync("/console/import-model?name=plain");
        await _page
            .GetByLabel("Preprocessing file")
            .SetInputFilesAsync(Path.Combine(_folder, "plain.yaml"));
        await _page
            .GetByLabel("Or an ONNX file")
            .SetInputFilesAsync(Path.Combine(_folder, "photos.zip"));
        await PressAsync("Import the model");
        await Expect(_page.Locator("#action-errors")).ToContainTextAsync("ONNX");
        await _page
            .GetByLabel("Or an ONNX file")
            .SetInputFilesAsync(Path.Combine(_folder, "plain.onnx"));
        await SubmitAsync("Import the model", "plain plain.onnx --preprocessing plain.yaml");
        await Expect(_page).ToHaveTitleAsync("plain@1 · OrleansMl");
    }

    private async Task ImportPhotosAsync()
    {
        await _page.GotoAsync("/console/import");
        await _page.Locator("#files").SetInputFilesAsync(Path.Combine(_folder, "photos.zip"));
        await KeepCommandAsync("oml dataset import photos photos.zip");
        await PressAsync("Import as photos");
        await Expect(Main).ToContainTextAsync("240 rows");
    }

    private async Task TrainAsync()
    {
        await FollowAsync("Train a model");
        await _page.GetByLabel("Column to predict").SelectOptionAsync("label");
        await Expect(_page.Locator("#train-preview")).ToContainTextAsync("encoders: [plain@1]");
        await _page.GetByLabel("Encoder for photos").SelectOptionAsync("vision@1");
        await KeepCommandAsync("encoders: [vision@1]");
        await PressAsync("Start training");
        await Expect(_page.GetByRole(AriaRole.Link, new() { Name = "Open the model" }))
            .ToBeVisibleAsync();

        var version = await _client.Models.GetVersionAsync(Model, "1", Token);
        Assert.Equal("vision@1", $"{Assert.Single(version.Lineage.Encoders!)}");
    }

    private async Task FindMislabeledPhotosAsync()
    {
        var cell = _page.GetByRole(AriaRole.Link, new() { Name = "blue predicted as red" });
        var count = int.Parse(await cell.InnerTextAsync());
        await cell.ClickAsync();
        await Expect(_page.Locator(".data-gallery img")).ToHaveCountAsync(count);
        var found = await ReadPhotoNamesAsync();

        await _page.GotoAsync("/console/datasets/photos/rows?split=test");
        var mislabeled = (await ReadPhotoNamesAsync()).Where(name =>
            name.StartsWith(PhotoFiles.Mislabeled, StringComparison.Ordinal)
        );
        Assert.Equal(mislabeled, found);

        Task<string[]> ReadPhotoNamesAsync() =>
            _page
                .Locator(".data-gallery img")
                .EvaluateAllAsync<string[]>("all => all.map(image => image.title)");
    }

    private async Task PromoteAndMonitorAsync()
    {
        await _page.GotoAsync($"/console/models/{Model}");
        await FollowAsync("Promote…");
        await _page.GetByLabel("Further conditions").FillAsync("accuracy >= 0.5");
        await SubmitAsync("Promote", "--when 'accuracy >= 0.5'");
        await Expect(Main).ToContainTextAsync($"{Model}@1 now has the alias champion");

        await FollowAsync($"Open {Model}@1");
        await FollowAsync("Turn it on…");
        await _page.GetByLabel("Window, in seconds").FillAsync("1");
        await PressAsync("Turn on monitoring");
        await Expect(_page.Locator("#action-errors")).ToContainTextAsync("windowSeconds");
        await _page.GetByLabel("Window, in seconds").FillAsync("60");
        await SubmitAsync("Turn on monitoring", "\"windowSeconds\": 60");
        await Expect(_page.Locator("#serving")).ToContainTextAsync("the champion");
        await Expect(_page.Locator("#monitoring-state")).ToHaveTextAsync("On");
    }

    private async Task RunCanaryAsync()
    {
        await _page.GotoAsync("/console/train?dataset=photos&target=label");
        await FollowAsync("Edit the YAML");
        var editor = _page.GetByLabel("Training configuration (YAML)");
        var yaml = await editor.InputValueAsync();
        await editor.FillAsync($"sed: 1\n{yaml}");
        await Expect(_page.Locator("#action-errors")).ToContainTextAsync("Line 1");
        await editor.FillAsync($"name: second\n{yaml}");
        await SubmitAsync("Start training", "name: second");
        await FollowAsync("Open the model");

        // A canary that was rolled back can be started again with the same settings.
        foreach (var decision in new[] { "rollback", "promote" })
        {
            await _page.GotoAsync($"/console/models/{Model}");
            await FollowAsync("Start one…");
            await SubmitAsync("Start the canary", "\"version\": \"2\"");
            await FollowAsync("End the canary…");
            await Expect(Main).ToContainTextAsync("The canary is running");
            await _page.GetByLabel("Decision").SelectOptionAsync(decision);
            await SubmitAsync("Apply", $"oml model traffic {decision}");
            await Expect(_page.Locator("#serving")).ToBeVisibleAsync();
        }

        var traffic = await _client.Models.GetTrafficAsync(Model, Token);
        Assert.Contains(
            traffic.Canary!.Phase,
            new[] { CanaryPhase.Promoting, CanaryPhase.Promoted }
        );
        Assert.Equal(
            60,
            (await _client.Models.GetServingAsync(Model, Token)).Policy.Watch!.WindowSeconds
        );
    }

    private async Task EraseAsync()
    {
        await FollowAsync("Erasures");
        await FollowAsync("Erase a person's data…");
        await _page.GetByLabel("Columns that hold the identifier").FillAsync("owner");
        await _page.GetByLabel("Values to erase").FillAsync(PhotoFiles.Owner);
        await SubmitAsync("Show what would be erased", PhotoFiles.Owner);
        await Expect(_page.GetByLabel("Erased places"))
            .ToContainTextAsync("dataset photos@1: 1 of 240 rows");
        Assert.Empty(await _client.Erasures.ListAsync(Token));

        await SubmitAsync("Erase permanently", PhotoFiles.Owner);
        await Expect(_page.GetByRole(AriaRole.Heading, new() { Name = "Erased", Exact = true }))
            .ToBeVisibleAsync();
        Assert.DoesNotContain(
            PhotoFiles.Owner,
            await _page.ContentAsync(),
            StringComparison.Ordinal
        );
        await _page.GotoAsync("/console/datasets/photos");
        await Expect(Main).ToContainTextAsync("239 rows");
    }

    private async Task AssertReaderCanDoNothingAsync()
    {
        var key = await _client.Keys.CreateAsync(
            new ApiKeyRequest { Name = "reader", Roles = [AccessRole.Reader] },
            Token
        );
        await using var tab = await browser.OpenAsync(_silo.Url);
        await tab.SignInAsync(key.Secret!, $"/console/models/{Model}");
        await Expect(tab.Page.Locator("#serving")).ToBeVisibleAsync();
        await Expect(tab.Page.Locator("main a", new() { HasText = "…" })).ToHaveCountAsync(0);

        // The reader's own form token makes the requests valid in every other respect.
        var token = await tab.Page.Locator(".who input[type=hidden]").InputValueAsync();
        foreach (var (address, values) in _forms)
        {
            var sent = await tab.Page.APIRequest.PostAsync(
                address,
                new()
                {
                    Data = $"__RequestVerificationToken={token}&{values}&step=run",
                    Headers = [new("Content-Type", "application/x-www-form-urlencoded")],
                }
            );
            Assert.True(sent.Status == 403, $"{address} returned {sent.Status}");
        }

        string[] pages = ["import", "train?dataset=photos", $"models/{Model}/versions/1/errors"];
        foreach (
            var address in _forms
                .Select(form => form.Address)
                .Concat(pages.Select(page => $"/console/{page}"))
        )
            Assert.Equal(403, (await tab.Page.APIRequest.GetAsync(address)).Status);

        await _page.GotoAsync("/console/audit?actor=reader&action=erasure.submit");
        await Expect(_page.Locator("tbody")).ToContainTextAsync("erasure.submit");
        await AssertCommandsAreDeniedAsync(key.Secret!);
    }

    // A command that did not parse, or that read a wrong file, would fail before it reached the cluster.
    private async Task AssertCommandsAreDeniedAsync(string key)
    {
        foreach (var command in _commands.Distinct())
        {
            var (_, output) = await Terminal.RunAsync(command, _silo.Url, key, _folder);
            Assert.True(
                output.Contains("'reader' is not allowed", StringComparison.Ordinal),
                $"{command}\n{output}"
            );
        }
    }

    private Task FollowAsync(string link) =>
        _page.GetByRole(AriaRole.Link, new() { Name = link, Exact = true }).ClickAsync();

    private Task PressAsync(string button) =>
        _page.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();

    private async Task KeepCommandAsync(string part)
    {
        var command = _page.Locator(".equivalent code");
        await Expect(command).ToContainTextAsync(part);
        _commands.Add((await command.TextContentAsync())!);
    }

    /// <summary>Waits until the command reflects the form, keeps it and the values after the form's token for the reader, and presses a button.</summary>
    private async Task SubmitAsync(string button, string partOfCommand)
    {
        await KeepCommandAsync(partOfCommand);
        var values = await _page
            .Locator("#action-form")
            .EvaluateAsync<string>(
                "form => `${new URLSearchParams([...new FormData(form)].slice(1))}`"
            );
        _forms.Add((_page.Url, values));
        await PressAsync(button);
    }
}
