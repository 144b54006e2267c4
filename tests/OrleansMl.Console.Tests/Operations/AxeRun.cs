using Deque.AxeCore.Commons;
using Microsoft.Playwright;

namespace OrleansMl.Console.Tests.Operations;

/// <summary>axe on a page without frames. What the package's own call does for frames costs more than a second a page.</summary>
internal static class AxeRun
{
    private static readonly string Script = new BundledAxeScriptProvider().GetScript();

    /// <summary>What breaks a rule, as texts: its name, what it asks for, and where.</summary>
    public static async Task<IReadOnlyList<string>> CheckAsync(IPage page)
    {
        await page.EvaluateAsync(Script);
        return await RecheckAsync(page);
    }

    /// <summary>Checks a page again, which <see cref="CheckAsync"/> has checked: with the given rules, or with all.</summary>
    public static async Task<IReadOnlyList<string>> RecheckAsync(IPage page, params string[] rules)
    {
        return await page.EvaluateAsync<string[]>(
            """
            async rules => {
                // Of what passes, one place a rule is enough.
                const options = { resultTypes: ['violations'], ...(rules.length > 0 && { runOnly: rules }) };
                const found = await axe.run(document, options);
                if (found.passes.length === 0) throw new Error('axe looked at nothing');
                return found.violations.map(broken =>
                    `${broken.id} (${broken.impact}): ${broken.help} at ${broken.nodes.slice(0, 5).map(node => node.html).join(', ')}`);
            }
            """,
            rules
        );
    }
}
