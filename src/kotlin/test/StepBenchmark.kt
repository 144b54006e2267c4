package orleansml.device.test

import com.sun.management.OperatingSystemMXBean
import java.io.File
import java.lang.management.ManagementFactory
import kotlin.random.Random
import kotlinx.coroutines.runBlocking
import orleansml.device.DecodedImage
import orleansml.device.Example
import orleansml.device.formats.Safetensors
import orleansml.device.formats.Weights
import orleansml.device.formats.jsonOf
import orleansml.device.formats.objects
import orleansml.device.formats.parseJson
import orleansml.device.graphs.Graphs
import orleansml.device.graphs.Manifest
import orleansml.device.inputs.ImageResize
import orleansml.device.protocol.Work
import orleansml.device.training.Trainer

/** Kotlin's side of `scripts/bench devices`: the trainer, from raw images to updated weights. */
object StepBenchmark {
    private const val WARM_UP_STEPS = 2
    private const val NANOSECONDS_PER_MILLISECOND = 1e6

    /** Takes the manifest, the weights, the batch size and the number of steps, and prints a line of JSON. */
    @JvmStatic
    fun main(arguments: Array<String>) = runBlocking {
        val (manifest, weightsFile, batch, steps) = arguments
        val weights = Safetensors.read(File(weightsFile)).toWeights()
        Graphs(Manifest(File(manifest)), threads = 1).use { graphs ->
            measure(graphs, weights, batch.toInt(), WARM_UP_STEPS)
            println(jsonOf("milliseconds" to measure(graphs, weights, batch.toInt(), steps.toInt())))
        }
    }

    /** Returns the process's CPU time per step, which includes the JIT compiler and the garbage collector. */
    private suspend fun measure(graphs: Graphs, weights: Weights, batch: Int, steps: Int): Double {
        val examples = drawExamples(graphs.manifest, batch * steps)
        val process = ManagementFactory.getOperatingSystemMXBean() as OperatingSystemMXBean
        val start = process.processCpuTime

        val trainer = Trainer(graphs, examples, examples.indices.toList(), Work(epochs = 1, batch, learningRate = 1e-3))
        for (rows in trainer.batches()) trainer.step(rows, weights, base = weights)
        return (process.processCpuTime - start) / NANOSECONDS_PER_MILLISECOND / steps
    }

    private fun drawExamples(manifest: Manifest, count: Int): List<Example> {
        val random = Random(1)
        val input = parseJson(manifest.file.readBytes()).objects("inputs").single()
        val (height, width, channels) = ImageResize(input.getJSONObject("resize")).shape
        val (target, classes) = manifest.encoder.classes.entries.single()
        return List(count) {
            val image = DecodedImage(random.nextBytes(height * width * channels), width, height)
            mapOf(input.getString("name") to image, target to random.nextInt(classes.size))
        }
    }
}
