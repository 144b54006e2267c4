using System.Collections.Concurrent;
using Microsoft.Playwright;

namespace OrleansMl.Console.Tests.Operations;

/// <summary>A browser tab that records violations.</summary>
public sealed class ConsoleTab : IAsyncDisposable
{
    private readonly IBrowserContext _context;
    private readonly ConcurrentQueue<string> _sins = new();

    private ConsoleTab(IBrowserContext context, IPage page) => (_context, Page) = (context, page);

    public IPage Page { get; }

    public IBrowserContext Context => _context;

    /// <summary>External requests, Content Security Policy violations and script errors.</summary>
    public IReadOnlyCollection<string> Sins => _sins;

    internal static async Task<ConsoleTab> CreateAsync(IBrowserContext context, string url)
    {
        var page = await context.NewPageAsync();
        var tab = new ConsoleTab(context, page);
        var own = new Uri(url).Authority;
        page.Request += (_, request) =>
        {
            if (new Uri(request.Url) is { Scheme: not "data" } asked && asked.Authority != own)
                tab._sins.Enqueue($"asked {request.Url}");
        };
        page.WebSocket += (_, socket) =>
        {
            if (new Uri(socket.Url).Authority != own)
                tab._sins.Enqueue($"connected to {socket.Url}");
        };
        page.PageError += (_, error) => tab._sins.Enqueue($"error {error}");
        page.Console += (_, message) =>
        {
            if (
                message.Text.Contains("Content Security Policy", StringComparison.OrdinalIgnoreCase)
                || message.Text.Contains("Refused to", StringComparison.OrdinalIgnoreCase)
            )
                tab._sins.Enqueue(message.Text);
        };
        return tab;
    }

    public async Task SignInAsync(string key, string page = "/console")
    {
        await Page.GotoAsync(page);
        await Page.GetByLabel("API key").FillAsync(key);
        await Page.GetByRole(AriaRole.Button, new() { Name = "Sign in" }).ClickAsync();
    }

    /// <summary>Waits until the page's live part is connected.</summary>
    public Task BeLiveAsync() => Assertions.Expect(Page.Locator("p.as-of.live")).ToBeVisibleAsync();

    /// <summary>Delays the page's Blazor connection until the action completes.</summary>
    public async Task ConnectAfterAsync(Func<Task> done)
    {
        await Page.RouteAsync("**/_blazor/negotiate**", async route =>
        {
            await done();
            await route.ContinueAsync();
        });
    }

    public ValueTask DisposeAsync() => _context.DisposeAsync();
}
