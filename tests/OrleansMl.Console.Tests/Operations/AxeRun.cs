using Deque.AxeCore.Commons;
using Microsoft.Playwright;

namespace OrleansMl.Console.Tests.Operations;

/// <summary>Runs axe on a page without frames. The package's frame handling costs over a second per page.</summary>
internal static class AxeRun
{
    private static readonly string Script = new BundledAxeScriptProvider().GetScript();

    /// <summary>Returns each violation's rule, description and location.</summary>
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
