using OrleansMl.Console.ActionForms;
using OrleansMl.Contracts;

namespace OrleansMl.Console.Models.Actions;

/// <summary>The confirmation that an alias may move to a version with other inputs or outputs.</summary>
internal static class CallerConfirmation
{
    public static readonly FormField Field = new(
        "callers",
        "The callers are ready for other inputs or outputs",
        FormFieldKind.Checkbox
    )
    {
        Hint =
            "Required only if the version's inputs or outputs differ from those of the current version.",
    };

    /// <exception cref="ConflictException">There is a warning, and the viewer has not confirmed it.</exception>
    public static void Require(string? warning, bool isConfirmed)
    {
        if (warning is not null && !isConfirmed)
            throw new ConflictException($"{warning} To continue, select '{Field.Label}'.");
    }
}
