using System.Net;
using System.Text;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Console.Problems;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Tests.Sweep;

/// <summary>Reads pages and submits their forms over plain HTTP.</summary>
internal static class PageRequests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Returns a page's main element.</summary>
    public static async Task<IElement> OpenAsync(
        this HttpClient viewer,
        string path,
        HttpStatusCode status = HttpStatusCode.OK
    )
    {
        using var response = await viewer.GetAsync(path, Token);
        return await MainAsync(response, status);
    }

    /// <summary>Submits the form whose action ends with a text, and returns the main element of the page that follows.</summary>
    public static async Task<IElement> SubmitAsync(
        this HttpClient viewer,
        IElement page,
        string action,
        Dictionary<string, string>? values = null,
        HttpStatusCode status = HttpStatusCode.OK
    )
    {
        var form = page.QuerySelector($"form[action$='{action}']")!;
        var fields = form.QuerySelectorAll<IHtmlInputElement>("input[type=hidden]")
            .ToDictionary(input => input.Name!, input => input.Value);
        foreach (var (name, value) in values ?? [])
            fields[name] = value;

        using var content = new FormUrlEncodedContent(fields);
        using var response = await viewer.PostAsync(form.GetAttribute("action"), content, Token);
        return await MainAsync(response, status);
    }

    /// <summary>Returns an element's text, with single spaces between the texts of its descendants.</summary>
    public static string Words(this IElement element) =>
        string.Join(
            ' ',
            element
                .Descendants<IText>()
                .SelectMany(text =>
                    text.Data.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
                )
        );

    /// <summary>Returns the text of the first table row that contains a text.</summary>
    public static string RowWith(this IElement page, string text) =>
        page.QuerySelectorAll("tbody tr")
            .Select(Words)
            .FirstOrDefault(row => row.Contains(text, StringComparison.Ordinal))
        ?? $"No row has '{text}': {page.Words()}";

    /// <summary>Puts a YAML document to the API.</summary>
    public static async Task PutAsync(this SweepProject project, string path, string yaml)
    {
        using var content = new StringContent(yaml, Encoding.UTF8, "application/yaml");
        using var response = await project.Http.PutAsync($"api/v1/{path}", content, Token);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync(Token));
    }

    /// <summary>Creates a key with one role in a project.</summary>
    public static Task<ApiKeyResponse> CreateKeyAsync(
        this SweepProject project,
        string name,
        AccessRole role
    ) =>
        project.Client.Keys.CreateAsync(
            new ApiKeyRequest
            {
                Name = $"{project}.{name}",
                Roles = [],
                ProjectRoles = new Dictionary<string, IReadOnlyList<AccessRole>>
                {
                    [project.Name] = [role],
                },
            },
            Token
        );

    /// <summary>Returns what needs attention for a reader of a project, bypassing the silo's cached reading.</summary>
    public static async Task<IReadOnlyList<ClusterProblem>> ReadProblemsAsync(
        this SweepProject project
    )
    {
        var reader = await project.CreateKeyAsync($"{Guid.NewGuid():N}", AccessRole.Reader);
        return await ActivatorUtilities
            .CreateInstance<ClusterProblems>(project.Services)
            .ReadAsync(new Caller(AccessGrant.Of(reader.Key)), Token);
    }

    private static async Task<IElement> MainAsync(
        HttpResponseMessage response,
        HttpStatusCode status
    )
    {
        var main = PageMarkup
            .Parse(await response.Content.ReadAsStringAsync(Token))
            .QuerySelector("main");
        Assert.True(response.StatusCode == status, $"{response.StatusCode}: {main?.Words()}");
        return main!;
    }
}
