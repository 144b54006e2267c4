using OrleansMl.Contracts;

namespace OrleansMl.Grains.Models;

/// <summary>Remembers a model's recent commands, so that a retry gets the original response.</summary>
internal static class ModelCommands
{
    public static ModelCommand? FindCommand(this ModelState state, string commandId) =>
        state.Commands.FirstOrDefault(command => command.CommandId == commandId);

    public static ModelState WithCommand(this ModelState state, ModelCommand command, int limit) =>
        state with
        {
            Commands = [.. state.Commands.TakeLast(limit - 1), command],
        };

    public static ConflictException IdReused(string model, ModelCommand command) =>
        new(
            $"Command id '{command.CommandId}' was already used for a different command on model '{model}'; choose a new id for a new command."
        );
}
