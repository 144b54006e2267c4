using OrleansMl.Contracts;

namespace OrleansMl.Core.Reports.Explanations;

/// <summary>Resolves <see cref="ReportDocument.ExplainedClass"/>.</summary>
internal static class ExplainedClass
{
    /// <summary>Returns the class to explain; null for each row's most probable class, and for a regression.</summary>
    public static int? Of(ReportContext context) =>
        context.Options.ExplainedClass is { } name
            ? IndexOf(name, context.Classes)
            : context.PositiveClass;

    /// <exception cref="InvalidInputException">There is no such class.</exception>
    public static int IndexOf(string name, IReadOnlyList<string> classes)
    {
        if (classes.Count == 0)
            throw new InvalidInputException(
                $"explained_class: the model predicts a number, so it has no class '{name}'. Remove 'explained_class'."
            );
        return classes.ToList().IndexOf(name) is >= 0 and var index
            ? index
            : throw new InvalidInputException(
                $"explained_class: expected one of {string.Join(", ", classes.Take(20))}, got '{name}'."
            );
    }
}
