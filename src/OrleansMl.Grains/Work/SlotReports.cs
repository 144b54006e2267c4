using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Grains.Training;

namespace OrleansMl.Grains.Work;

/// <summary>Validates the slot reports that silos send to the pool.</summary>
internal static class SlotReports
{
    private const int MaxSlots = 1_024;

    /// <exception cref="InvalidInputException">The report is invalid.</exception>
    public static void Check(SiloSlotsReport report)
    {
        if (string.IsNullOrWhiteSpace(report.Silo) || report.Silo.Contains('/'))
            throw new InvalidInputException(
                $"slots report: expected a silo name without '/', got '{report.Silo}'."
            );

        var slots = report.Slots.Concat(report.UnavailableSlots).Concat(report.WorkSlots).ToList();
        if (slots.Count > MaxSlots)
            throw new InvalidInputException(
                $"slots report of {report.Silo}: expected at most {MaxSlots} slots, got {slots.Count}."
            );

        foreach (var slot in slots)
        {
            if (!slot.Slot.StartsWith($"{report.Silo}/", StringComparison.Ordinal))
                throw new InvalidInputException(
                    $"slots report of {report.Silo}: expected slots named '{report.Silo}/device', got '{slot.Slot}'."
                );
        }
    }
}
